import type { Client } from '../../session/client.ts';
import type { RegisteredCommand } from '../../session/command-registry.ts';
import type { Services } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import type { LatencySample } from '../../statistics/latency-monitor.ts';
import { administrative, container, helpCommand } from '../definitions.ts';
import { writeMap } from '../reply-fields.ts';

/** What the subcommands of LATENCY have in common. */
const latencyAdmin = {
  ...administrative,
  since: '2.8.13',
  tips: ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'],
} as const;

const latencyHistogram: ServerCommand<'commands'> = {
  ...latencyAdmin,
  name: 'latency|histogram',
  syntax: '[command...]',
  arity: -2,
  since: '7.0.0',
  summary: 'Returns the latency distribution of the given commands, or of all, in microseconds.',
  complexity: 'O(N) for N commands.',
  run({ reply, context }, args) {
    const counted = chosenCommands(context, args.slice(2)).flatMap(({ info, timing }) =>
      timing.histogram === null ? [] : [{ name: info.name, histogram: timing.histogram }],
    );
    reply.map(counted.length);
    for (const { name, histogram } of counted) {
      const rows = histogram.cumulative();
      reply.bulk(name);
      writeMap(reply, {
        calls: histogram.count,
        histogram_usec: () => {
          reply.map(rows.length);
          for (const number of rows.flat()) reply.integer(number);
        },
      });
    }
  },
};

/** A container selects all its subcommands. */
function chosenCommands(
  context: Services<'commands'>,
  names: readonly string[],
): readonly RegisteredCommand[] {
  const all = context.commands.counted;
  if (names.length === 0) return all;
  return names.flatMap((name) => {
    const wanted = name.toLowerCase();
    return all.filter(({ info }) => info.name === wanted || info.name.startsWith(`${wanted}|`));
  });
}

/** Advice for each event. */
const advice: Readonly<Record<string, string>> = {
  command:
    'Commands that read many elements (KEYS, SMEMBERS, LRANGE 0 -1, SORT …) delay all clients. SLOWLOG GET shows them. Use SCAN, SSCAN and HSCAN instead.',
  'fast-command':
    'Even fast commands were slow, because the process did not get enough CPU time. Check for other load on the machine and for swapping.',
  'log-fsync':
    'The disk was slow to sync the log. Each write waits for the disks of a majority. Use a separate disk for the data directory.',
};

const latencyDoctor: ServerCommand<'settings' | 'statistics'> = {
  ...latencyAdmin,
  name: 'latency|doctor',
  arity: 2,
  summary: 'Returns a report about latency problems with advice.',
  run: ({ reply, context }) => reply.verbatim('txt', report(context)),
};

function report({
  statistics: { latency },
  settings,
}: Services<'settings' | 'statistics'>): string {
  const { events } = latency;
  if (events.length === 0) {
    return settings.latencyMonitorThresholdMs === 0
      ? 'Latency monitoring is off. Turn it on with CONFIG SET latency-monitor-threshold <milliseconds>.\n'
      : `Nothing has taken ${settings.latencyMonitorThresholdMs} ms or longer.\n`;
  }
  const parts = events.map((event, i) => {
    const times = latency.history(event).map(({ ms }) => ms);
    const mean = times.reduce((sum, ms) => sum + ms, 0) / times.length;
    return (
      `${i + 1}. ${event}: ${times.length} slow seconds, ${mean.toFixed(0)} ms on average, ` +
      `${latency.longest(event)} ms at most.\n   ${advice[event] ?? ''}\n`
    );
  });
  return `Slow on this node:\n\n${parts.join('\n')}`;
}

const columnsMax = 80;
const rows = 6;

const latencyGraph: ServerCommand<'clock' | 'statistics'> = {
  ...latencyAdmin,
  name: 'latency|graph',
  syntax: 'event',
  arity: 3,
  summary: 'Draws the recent latency of an event.',
  run({ reply, context }, args) {
    const event = args[2] as string;
    const samples = context.statistics.latency.history(event).slice(-columnsMax);
    if (samples.length === 0) return reply.error(`ERR No samples available for event '${event}'`);
    const nowS = Math.floor(context.clock.wallClock() / 1000);
    reply.verbatim('txt', draw(event, samples, context.statistics.latency.longest(event), nowS));
  },
};

function draw(
  event: string,
  samples: readonly LatencySample[],
  longestMs: number,
  nowS: number,
): string {
  const times = samples.map(({ ms }) => ms);
  const low = Math.min(...times);
  const high = Math.max(...times);
  const lines = [
    `${event} - high ${high} ms, low ${low} ms (all time high ${longestMs} ms)`,
    '-'.repeat(columnsMax),
  ];
  for (let row = rows; row > 0; row--) {
    const filled = times.map((ms) => {
      const height = high === low ? rows : 1 + ((ms - low) / (high - low)) * (rows - 1);
      return Math.round(height) >= row ? '#' : ' ';
    });
    lines.push(filled.join('').trimEnd());
  }
  return `${[...lines, ...ages(samples, nowS)].join('\n')}\n`;
}

/** The age of each sample, written vertically under its column: `12s`, `5m`. */
function ages(samples: readonly LatencySample[], nowS: number): string[] {
  const texts = samples.map(({ atS }) => age(Math.max(0, nowS - atS)));
  const height = Math.max(...texts.map(({ length }) => length));
  return Array.from({ length: height }, (_, row) =>
    texts
      .map((text) => text[row] ?? ' ')
      .join('')
      .trimEnd(),
  );
}

function age(seconds: number): string {
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)}m`;
  return seconds < 86_400 ? `${Math.floor(seconds / 3600)}h` : `${Math.floor(seconds / 86_400)}d`;
}

const latest: ServerCommand<'statistics'> = {
  ...latencyAdmin,
  name: 'latency|latest',
  arity: 2,
  summary:
    'Returns the time of the last spike of each event, its latency and the maximum, in milliseconds.',
  run({ reply, context }) {
    const { latency } = context.statistics;
    const { events } = latency;
    reply.array(events.length);
    for (const event of events) {
      const last = latency.history(event).at(-1);
      reply.array(4);
      reply.bulk(event);
      reply.integer(last?.atS ?? 0);
      reply.integer(last?.ms ?? 0);
      reply.integer(latency.longest(event));
    }
  },
};

const history: ServerCommand<'statistics'> = {
  ...latencyAdmin,
  name: 'latency|history',
  syntax: 'event',
  arity: 3,
  summary: 'Returns the times and latencies of the spikes of an event.',
  run({ reply, context }, args) {
    const samples = context.statistics.latency.history(args[2] as string);
    reply.array(samples.length);
    for (const { atS, ms } of samples) {
      reply.array(2);
      reply.integer(atS);
      reply.integer(ms);
    }
  },
};

const reset: ServerCommand<'statistics'> = {
  ...latencyAdmin,
  name: 'latency|reset',
  syntax: '[event...]',
  arity: -2,
  summary: 'Clears the latency data of the given events, or of all.',
  tips: ['request_policy:all_nodes', 'response_policy:agg_sum'],
  run: ({ reply, context }, args) => reply.integer(context.statistics.latency.reset(args.slice(2))),
};

const help = helpCommand(
  { name: 'latency', since: '2.8.13' },
  {
    DOCTOR: 'Return a report about latency problems with advice.',
    'GRAPH <event>': 'Draw the recent latency of an event.',
    'HISTORY <event>': 'Return the times and latencies of the spikes of an event.',
    'HISTOGRAM [<command> ...]': 'Return the latency distribution of commands.',
    LATEST: 'Return the last latency spike of each event.',
    'RESET [<event> ...]': 'Clear the latency data of events.',
  },
);

/**
 * Reports slow events of this node, from `latency-monitor-threshold` on: commands, and fsyncs of
 * the log.
 */
export const latency = container<Client<'clock' | 'commands' | 'settings' | 'statistics'>>({
  name: 'latency',
  since: '2.8.13',
  summary: 'Commands about the latency of this node.',
  subcommands: [latencyDoctor, latencyGraph, help, latencyHistogram, history, latest, reset],
});
