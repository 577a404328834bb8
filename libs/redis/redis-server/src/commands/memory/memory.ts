import { memoryUsage } from '@kiwi/commands';
import type { Client } from '../../session/client.ts';
import type { Services } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { container, helpCommand, ordinary } from '../definitions.ts';

const common = {
  ...ordinary,
  arity: 2,
  flags: [],
  since: '4.0.0',
  tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
} as const;

const emptyBytes = 5 * 1024 * 1024;
const clientBytesMax = 200 * 1024;

/** MEMORY DOCTOR, in our own words. */
const memoryDoctor: ServerCommand<
  'coordinator' | 'keyspace' | 'memory' | 'process' | 'sessions' | 'settings'
> = {
  ...common,
  name: 'memory|doctor',
  summary: 'Reports memory problems with advice.',
  run: ({ reply, context }) => reply.verbatim('txt', adviceOf(context)),
};

function adviceOf(
  context: Services<'coordinator' | 'keyspace' | 'memory' | 'process' | 'sessions' | 'settings'>,
): string {
  const { settings, keyspace, sessions, coordinator, process } = context;
  const memory = context.memory.figures();
  const { totalBytes: capacityBytes } = coordinator.memory.ledger.capacity;
  const { isFull, refusal } = coordinator.memory;
  if (!isFull && Math.max(keyspace.memoryBytes, keyspace.contentBytes) < emptyBytes) {
    return 'There is hardly any data on this node, so there is nothing to report.\n';
  }
  const found = isFull ? [`Full: writes get -${refusal}`] : [];
  const { rss, heapUsed } = process.memoryUsage();
  const heapLimit = process.heapLimitBytes();
  if (memory.peakBytes > memory.usedBytes * 1.5) {
    found.push(
      `Peak: the memory in use was once more than 1.5 times as large (${memory.peakBytes} bytes) as it is now (${memory.usedBytes}). ` +
        'The process may still hold that memory. MEMORY PURGE frees it.',
    );
  }
  if (rss > memory.usedBytes * 1.8) {
    found.push(
      `Garbage: the process has ${rss} bytes, and ${memory.usedBytes} are in use. This is normal during many writes. If it stays so, ` +
        'use MEMORY PURGE if the machine is short of memory.',
    );
  }
  if (memory.clientBytes > sessions.size * clientBytesMax) {
    found.push(
      `Connections: their buffers take ${memory.clientBytes} bytes, more than ${clientBytesMax} each. CLIENT LIST (qbuf, omem) shows which ones do not ` +
        'read their replies, or send faster than they are served.',
    );
  }
  if (heapUsed > heapLimit * 0.85) {
    found.push(
      `Heap: ${heapUsed} of at most ${heapLimit} bytes are in use. Give the node more memory, or set maxmemory below it.`,
    );
  }
  if (keyspace.disk === null && settings.maxmemoryBytes > capacityBytes) {
    found.push(
      `Limit: maxmemory (${settings.maxmemoryBytes}) is more than this node can hold (${Math.round(capacityBytes)}): the node evicts keys or refuses writes before it is reached.`,
    );
  }
  if (keyspace.disk === null && settings.storageMemoryBytes !== null) {
    found.push(
      'Budget: storage.memory_bytes is not in force until all members run this release. All data are still in memory.',
    );
  }
  if (found.length === 0) return 'No memory problems were found.\n';
  return `${found.map((line) => ` * ${line}`).join('\n')}\n`;
}

type Statistic = readonly [name: string, value: number | string | readonly Statistic[]];

/** Runs MEMORY STATS. Numbers become integers, strings become doubles, and lists become maps. */
const memoryStats: ServerCommand<'coordinator' | 'keyspace' | 'memory' | 'process'> = {
  ...common,
  name: 'memory|stats',
  summary: 'Returns the memory usage by category.',
  run: (client) => write(client.reply, statisticsOf(client)),
};

function write(reply: Client['reply'], statistics: readonly Statistic[]): void {
  reply.map(statistics.length);
  for (const [name, value] of statistics) {
    reply.bulk(name);
    if (typeof value === 'number') reply.integer(Math.round(value));
    else if (typeof value === 'string') reply.double(value);
    else write(reply, value);
  }
}

function statisticsOf({
  context,
}: Client<'coordinator' | 'keyspace' | 'memory' | 'process'>): readonly Statistic[] {
  const { keyspace } = context;
  const memory = context.memory.figures();
  const { usedBytes, peakBytes, startupBytes, datasetBytes } = memory;
  const { rss, heapUsed, heapTotal, external } = context.process.memoryUsage();
  const allocated = heapUsed + external;
  const resident = heapTotal + external;
  const keys = keyspace.databases.reduce((count, { size }) => count + size, 0);
  const databases = keyspace.databases.filter(({ size }) => size > 0);
  return [
    ['peak.allocated', peakBytes],
    ['total.allocated', usedBytes],
    ['startup.allocated', startupBytes],
    ['replication.backlog', memory.backlogBytes],
    ['clients.slaves', 0],
    ['clients.normal', memory.clientBytes],
    ['cluster.links', 0],
    ['aof.buffer', memory.logBytes],
    ['lua.caches', context.coordinator.stateMachine.scripts?.store.memoryBytes ?? 0],
    ['functions.caches', context.coordinator.stateMachine.scripts?.functions.memoryBytes ?? 0],
    ...databases.map(({ index, tableBytes, deadlineBytes }): Statistic => [
      `db.${index}`,
      [
        ['overhead.hashtable.main', tableBytes],
        ['overhead.hashtable.expires', deadlineBytes],
        ['overhead.hashtable.slot-to-keys', 0],
      ],
    ]),
    ['overhead.total', memory.overheadBytes],
    ['keys.count', keys],
    ['keys.bytes-per-key', keys === 0 ? 0 : Math.max(0, usedBytes - startupBytes) / keys],
    ['dataset.bytes', datasetBytes],
    ['dataset.percentage', text(memory.datasetPercent)],
    ['peak.percentage', text((usedBytes * 100) / Math.max(1, peakBytes))],
    ['allocator.allocated', allocated],
    ['allocator.active', resident],
    ['allocator.resident', resident],
    ['allocator-fragmentation.ratio', text(resident / allocated)],
    ['allocator-fragmentation.bytes', resident - allocated],
    ['allocator-rss.ratio', '1'],
    ['allocator-rss.bytes', 0],
    ['rss-overhead.ratio', text(rss / resident)],
    ['rss-overhead.bytes', rss - resident],
    ['fragmentation', text(rss / Math.max(1, usedBytes))],
    ['fragmentation.bytes', rss - usedBytes],
  ];
}

function text(value: number): string {
  return String(Number(value.toFixed(4)));
}

const mallocStats: ServerCommand<'process'> = {
  ...common,
  name: 'memory|malloc-stats',
  summary: 'Returns the heap statistics of V8.',
  complexity: 'O(N) where N is the number of spaces of the heap.',
  run({ reply, context }) {
    reply.verbatim('txt', `${context.process.heapReport().join('\n')}\n`);
  },
};

const purge: ServerCommand<'process'> = {
  ...common,
  name: 'memory|purge',
  summary: 'Runs the garbage collector. The node serves nothing else meanwhile.',
  complexity: 'O(N) where N is the number of objects on the heap.',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
  run({ reply, context }) {
    context.process.collectGarbage();
    reply.ok();
  },
};

export const memory: ServerCommand<
  'coordinator' | 'keyspace' | 'memory' | 'process' | 'sessions' | 'settings'
> = container({
  name: 'memory',
  since: '4.0.0',
  summary: 'Commands about memory.',
  subcommands: [
    memoryDoctor,
    helpCommand(
      { name: 'memory', since: '4.0.0' },
      {
        DOCTOR: 'Report memory problems with advice.',
        'MALLOC-STATS': 'Return the heap statistics of V8.',
        PURGE: 'Collect garbage now.',
        STATS: 'Return the memory usage by category.',
        'USAGE <key> [SAMPLES <count>]': 'Return the estimated bytes of <key> and its value.',
      },
    ),
    mallocStats,
    purge,
    memoryStats,
    memoryUsage,
  ],
});
