import { sumOf } from '@kiwi/kernel';
import {
  clientFields,
  commandStatistics,
  errorStatistics,
  humanBytes,
  memoryFields,
  pairsOf,
  percent,
  ratio,
  sectionText,
  slowFigures,
  statsFields,
} from '@kiwi/redis-server';
import type { InfoFields, ServerContext } from '@kiwi/redis-server';
import { describeProcesses } from '@kiwi/rpc';
import type { Shard } from '@kiwi/sharding';
import type { Figures, ProcessFigures } from './cluster-figures.ts';

/** Which fields of INFO are totals of the cluster. The others describe the client's process. */

const names = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Each process counts its own clients, and the commands that have run in it. */
const summedOverProcesses = names(`
  connected_clients maxclients blocked_clients tracking_clients pubsub_clients monitor_clients
  clients_in_timeout_table total_blocking_keys total_blocking_keys_on_nokey
  watching_clients mem_clients_normal evicted_clients client_query_buffer_limit_disconnections
  total_connections_received total_commands_processed instantaneous_ops_per_sec
  total_net_input_bytes total_net_output_bytes instantaneous_input_kbps instantaneous_output_kbps
  rejected_connections keyspace_hits keyspace_misses tracking_total_keys tracking_total_items
  total_error_replies acl_access_denied_auth acl_access_denied_cmd acl_access_denied_key
  acl_access_denied_channel acl_access_denied_db kiwi_batches kiwi_batched_operations
  slowlog_commands_count slowlog_commands_time_ms_sum
`);

const largestOfProcesses = names(`
  client_recent_max_input_buffer client_recent_max_output_buffer slowlog_commands_time_ms_max
`);

/** Every member has a copy of its shard, so only one of them counts: the leader, if it answers. */
const summedOverShards = names(`
  used_memory used_memory_rss used_memory_peak used_memory_overhead used_memory_startup
  used_memory_dataset maxmemory mem_not_counted_for_evict mem_replication_backlog
  mem_total_replication_buffers mem_aof_buffer kiwi_keyspace_bytes kiwi_keyspace_bytes_max
  kiwi_keyspace_heap_bytes kiwi_keyspace_heap_bytes_max kiwi_client_state_bytes
`);

/** Every member counts these events of its shard since its start, so the highest count is taken. */
const countedByAllMembers = names(`
  expired_keys expired_keys_active expired_subkeys expired_subkeys_active evicted_keys
  lazyfreed_objects
`);

const sectionNames = ['clients', 'memory', 'stats', 'commandstats', 'errorstats'];
const shared = new Set([
  ...summedOverProcesses,
  ...largestOfProcesses,
  ...summedOverShards,
  ...countedByAllMembers,
]);
/** A further figure, which says how well a process stands for its shard. */
const rank = 'rank';

export const hasTotals = ({ name }: { readonly name: string }): boolean =>
  sectionNames.includes(name);

/** What this process adds to the totals. */
export function figuresOf(context: ServerContext): Figures {
  const fields = [
    ...[clientFields, memoryFields, statsFields]
      .flatMap((fieldsOf) => pairsOf(fieldsOf(context)))
      .filter(([name]) => shared.has(name)),
    ...commandStatistics(context),
    ...errorStatistics(context),
  ];
  const ownRank = context.shards?.isServing !== true ? 0 : context.coordinator.isLeader ? 2 : 1;
  return new Map([...fields, [rank, ownRank]].map(([name, value]) => [`${name}`, `${value}`]));
}

/** Puts the totals into the text of a process's INFO, and appends what they cover. */
export function withTotals(
  text: string,
  { index: ownShard, count }: Shard,
  own: Figures,
  others: readonly ProcessFigures[],
): string {
  const shards = new Map<number, Figures[]>();
  for (const { shard, figures } of [{ shard: ownShard, figures: own }, ...others]) {
    if (figures !== null) shards.getOrInsert(shard, []).push(figures);
  }
  const all = [...shards.values()].flat();
  // The other processes only forward, so their memory is not that of the data.
  const inUse = [...shards].filter(([shard]) => shard < count).map(([, some]) => some);
  const totals = totalsOf(all, inUse);
  const missing = others.filter(({ figures }) => figures === null);
  const coverage = sectionText('Totals', [
    ['kiwi_processes', others.length + 1],
    ['kiwi_missing_processes', missing.length],
    ...(missing.length > 0 ? [['kiwi_missing', describeProcesses(missing)] as const] : []),
  ]);
  const replaced = text
    .replaceAll(/^(\w+):.*/gm, (line, name: string) =>
      totals.has(name) ? `${name}:${totals.get(name)}` : line,
    )
    .replace(/^# Commandstats\r\n(?:.+\r\n)*/m, () =>
      sectionText('Commandstats', commandFields(all)),
    )
    .replace(/^# Errorstats\r\n(?:.+\r\n)*/m, () => sectionText('Errorstats', errorFields(all)));
  return `${replaced}\r\n${coverage}`;
}

/** @param shards the figures of the processes of each shard in use */
function totalsOf(
  all: readonly Figures[],
  shards: readonly (readonly Figures[])[],
): Map<string, string | number> {
  const valuesIn = (some: readonly Figures[], name: string) =>
    some.map((figures) => Number(figures.get(name) ?? 0));
  const largest = (some: readonly Figures[], name: string) => Math.max(...valuesIn(some, name));
  const copies = shards.flatMap((some) => {
    const ranks = valuesIn(some, rank);
    return some[ranks.indexOf(Math.max(...ranks))] ?? [];
  });
  const totals = new Map<string, string | number>();
  for (const name of summedOverProcesses) {
    const sum = sumOf(valuesIn(all, name));
    totals.set(name, /_(?:kbps|ms_sum)$/.test(name) ? sum.toFixed(2) : sum);
  }
  for (const name of largestOfProcesses) totals.set(name, largest(all, name));
  for (const name of summedOverShards) totals.set(name, sumOf(valuesIn(copies, name)));
  for (const name of countedByAllMembers) {
    totals.set(name, sumOf(shards.map((some) => largest(some, name))));
  }
  return new Map([...totals, ...derivedFields((name) => Number(totals.get(name)))]);
}

function derivedFields(total: (name: string) => number): InfoFields {
  const used = total('used_memory');
  const rss = total('used_memory_rss');
  const net = Math.max(1, used - total('used_memory_startup'));
  return [
    ...['used_memory', 'used_memory_rss', 'used_memory_peak', 'maxmemory'].map(
      (name) => [`${name}_human`, humanBytes(total(name))] as const,
    ),
    ['used_memory_peak_perc', percent((used * 100) / Math.max(1, total('used_memory_peak')))],
    [
      'used_memory_dataset_perc',
      percent(Math.min(100, (total('used_memory_dataset') * 100) / net)),
    ],
    ['mem_fragmentation_ratio', ratio(rss, used)],
    ['mem_fragmentation_bytes', rss - used],
  ];
}

function commandFields(all: readonly Figures[]): InfoFields {
  return [...summedLines(all, 'cmdstat_')].map(([name, sums]) => {
    const { calls = 0, usec = 0, rejected_calls = 0, failed_calls = 0 } = Object.fromEntries(sums);
    const each = (calls === 0 ? 0 : usec / calls).toFixed(2);
    const failures = `rejected_calls=${rejected_calls},failed_calls=${failed_calls}`;
    const slow = slowFigures({
      count: sums.get('slowlog_count') ?? 0,
      sumMs: sums.get('slowlog_time_ms_sum') ?? 0,
      maxMs: sums.get('slowlog_time_ms_max') ?? 0,
    });
    return [name, `calls=${calls},usec=${usec},usec_per_call=${each},${failures}${slow}`];
  });
}

function errorFields(all: readonly Figures[]): InfoFields {
  return [...summedLines(all, 'errorstat_')].map(([name, sums]) => [
    name,
    `count=${sums.get('count') ?? 0}`,
  ]);
}

/** Adds up fields of the form `a=1,b=2`. Of a maximum, it takes the largest. */
function summedLines(all: readonly Figures[], prefix: string): Map<string, Map<string, number>> {
  const lines = new Map<string, Map<string, number>>();
  for (const figures of all) {
    for (const [name, value] of figures) {
      if (!name.startsWith(prefix)) continue;
      const sums = lines.getOrInsert(name, new Map());
      for (const [part = '', number] of value.split(',').map((pair) => pair.split('='))) {
        const both = [sums.get(part) ?? 0, Number(number)];
        sums.set(part, part.endsWith('_max') ? Math.max(...both) : sumOf(both));
      }
    }
  }
  return lines;
}
