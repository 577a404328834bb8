import { CommandError, wrongSubcommandCall } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { ServerCommand } from '../../session/session-command.ts';
import type { SlowCall } from '../../statistics/slow-log.ts';
import { administrative, container, helpCommand } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';

const common = {
  ...administrative,
  flags: ['admin', 'loading', 'stale'],
  since: '2.2.12',
} as const;

const shownDefault = 10;

/** How many calls SLOWLOG GET returns at most. NaN if its argument is wrong. */
export function slowCallsWanted(text = String(shownDefault)): number {
  const count = /^-?\d{1,15}$/.test(text) ? Number(text) : NaN;
  return count === -1 ? Infinity : count >= 0 ? count : NaN;
}

export function writeSlowCalls(reply: ReplySink, calls: readonly SlowCall[]): void {
  reply.array(calls.length);
  for (const call of calls) {
    reply.array(6);
    reply.integer(call.id);
    reply.integer(Math.floor(call.atMs / 1000));
    reply.integer(call.microseconds);
    writeTexts(reply, call.args);
    reply.bulk(call.address);
    reply.bulk(call.clientName);
  }
}

const slowlogGet: ServerCommand<'statistics'> = {
  ...common,
  name: 'slowlog|get',
  syntax: '[count:integer]',
  history: [['4.0.0', 'Shows address and name of the client.']],
  arity: -2,
  summary: 'Returns recent slow commands, newest first. -1 returns all.',
  complexity: 'O(N) for N returned entries.',
  tips: ['request_policy:all_nodes', 'nondeterministic_output'],
  run({ reply, context }, args) {
    if (args.length > 3) throw wrongSubcommandCall(args);
    const count = slowCallsWanted(args[2]);
    if (Number.isNaN(count)) reply.error('ERR count should be greater than or equal to -1');
    else writeSlowCalls(reply, context.statistics.slowLog.newest(count));
  },
};

const slowlogLen: ServerCommand<'statistics'> = {
  ...common,
  name: 'slowlog|len',
  arity: 2,
  summary: 'Returns the number of slow commands in the log.',
  tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
  run: ({ reply, context }) => reply.integer(context.statistics.slowLog.length),
};

const slowlogReset: ServerCommand<'statistics'> = {
  ...common,
  name: 'slowlog|reset',
  arity: 2,
  summary: 'Clears the log of slow commands.',
  complexity: 'O(N) for N entries.',
  tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  run({ reply, context }) {
    context.statistics.slowLog.clear();
    reply.ok();
  },
};

const help = helpCommand(
  { name: 'slowlog', since: '6.2.0' },
  {
    'GET [<count>]': [
      'Return the newest slow commands, 10 by default, -1 for all. Each is:',
      'id, Unix time, microseconds, arguments, address and name of the client.',
    ],
    LEN: 'Return the number of slow commands in the log.',
    RESET: 'Clear the log.',
  },
);

export const slowlog: ServerCommand<'statistics'> = container({
  name: 'slowlog',
  since: '2.2.12',
  summary: 'Commands about slow commands.',
  subcommands: [slowlogGet, slowlogLen, slowlogReset, help],
});

const added = { since: '8.1.0', revision: revision.second } as const;
const typeSyntax = 'type(SLOW | LARGE-REQUEST | LARGE-REPLY)';

/** A subcommand of SLOWLOG with the type of the log as its last argument. */
function withType(slow: ServerCommand, syntax: string, arity: number): ServerCommand {
  return {
    ...slow,
    ...added,
    name: slow.name.replace('slowlog', 'commandlog'),
    history: [],
    syntax,
    arity,
    run(client, args) {
      checkType((args.at(-1) as string).toLowerCase());
      slow.run(client, args.slice(0, -1));
    },
  };
}

/** An empty log would say that there was no large request or reply, so these types are refused. */
function checkType(type: string): void {
  if (type === 'slow') return;
  throw new CommandError(
    type === 'large-request' || type === 'large-reply'
      ? `ERR COMMANDLOG of the type ${type} is not supported: Kiwi logs only slow commands; redis-cli --bigkeys finds large values`
      : 'ERR type should be one of the following: slow, large-request, large-reply',
  );
}

const commandlogHelp = helpCommand(
  { name: 'commandlog' },
  {
    'GET <count> SLOW': 'Return the newest slow commands, as SLOWLOG GET does.',
    'LEN SLOW': 'Return the number of slow commands in the log.',
    'RESET SLOW': 'Clear the log.',
  },
);

export const commandlog: ServerCommand = container({
  ...added,
  name: 'commandlog',
  group: 'server',
  summary: "Valkey's commands about the log of slow commands.",
  subcommands: [
    withType(slowlogGet, `count:integer ${typeSyntax}`, 4),
    withType(slowlogLen, typeSyntax, 3),
    withType(slowlogReset, typeSyntax, 3),
    { ...commandlogHelp, ...added },
  ],
});
