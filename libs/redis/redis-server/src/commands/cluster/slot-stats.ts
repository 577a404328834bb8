import { CommandError } from '@kiwi/commands';
import { slotBytes, slotCount } from '@kiwi/keyspace';
import { hasSlot } from '@kiwi/sharding';
import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { writeMap } from '../reply-fields.ts';
import { invalidSlot, parseSlot } from './topology.ts';

/** Gives a figure for each of these slots. */
type Metric = (slots: readonly number[]) => number[];

const defaultLimit = 16;

/** The metrics of Redis that this node may lack. */
const lackingMetrics = new Map([
  ['cpu-usec', 'Kiwi measures it only with shards'],
  ['network-bytes-in', 'Kiwi counts no traffic by slot'],
  ['network-bytes-out', 'Kiwi counts no traffic by slot'],
]);

/** Keys and bytes cover the databases that move with their slots, so not the pinned ones. */
export const clusterSlotStats: ServerCommand<'coordinator' | 'keyspace' | 'shards' | 'statistics'> =
  {
    ...ordinary,
    name: 'cluster|slot-stats',
    group: 'cluster',
    syntax:
      'filter(SLOTSRANGE slotsrange{start-slot:integer end-slot:integer} | ' +
      'ORDERBY orderby{metric [LIMIT limit:integer] [order(ASC | DESC)]})',
    arity: -4,
    flags: ['loading', 'stale'],
    since: '8.2.0',
    summary: 'Returns the keys, memory and load of the slots of this shard.',
    complexity: 'O(N) where N is the number of slots',
    tips: ['nondeterministic_output', 'request_policy:all_shards'],
    barrier: true,
    run(client, args) {
      const { reply } = client;
      const metrics = metricsOf(client);
      const filter = (args[2] as string).toLowerCase();
      let slots = ownedSlots(client);
      const columns = new Map<string, number[]>();
      if (filter === 'slotsrange' && args.length === 5) {
        const [first, last] = rangeOf(args);
        slots = slots.filter((slot) => slot >= first && slot <= last);
      } else if (filter === 'orderby') {
        const name = (args[3] as string).toLowerCase();
        const metric = metricNamed(name, metrics);
        const { limit, sign } = orderOf(args);
        const values = metric(slots);
        // The sort is stable, so the lower of two equal slots comes first.
        const rows = slots
          .map((slot, i) => ({ slot, value: values[i] as number }))
          .sort((a, b) => sign * (a.value - b.value))
          .slice(0, limit);
        slots = rows.map(({ slot }) => slot);
        columns.set(
          name,
          rows.map(({ value }) => value),
        );
      } else {
        const text = `unknown subcommand or wrong number of arguments for '${args[1]}'`;
        throw new CommandError(`ERR ${text}. Try CLUSTER HELP.`);
      }
      const figures = [...metrics].map(
        ([name, of]) => [name, columns.get(name) ?? of(slots)] as const,
      );
      reply.array(slots.length);
      for (const [i, slot] of slots.entries()) {
        reply.array(2);
        reply.integer(slot);
        writeMap(
          reply,
          Object.fromEntries(figures.map(([name, values]) => [name, values[i] ?? 0])),
        );
      }
    },
  };

function metricsOf({
  context: { keyspace, statistics },
}: Client<'keyspace' | 'statistics'>): Map<string, Metric> {
  const keysIn = (slot: number) =>
    keyspace.moving.movedDatabases
      .filter(({ index }) => index < keyspace.databases.length)
      .reduce((sum, database) => sum + database.countInSlot(slot), 0);
  const metrics = new Map<string, Metric>([
    ['key-count', (slots) => slots.map(keysIn)],
    ['memory-bytes', (slots) => slotBytes(keyspace, slots)],
  ]);
  const times = statistics.slotMicroseconds;
  if (times !== null)
    metrics.set('cpu-usec', (slots) => slots.map((slot) => Math.round(times[slot] ?? 0)));
  return metrics;
}

function metricNamed(name: string, metrics: ReadonlyMap<string, Metric>): Metric {
  const metric = metrics.get(name);
  if (metric !== undefined) return metric;
  const reason = lackingMetrics.get(name);
  if (reason === undefined) throw new CommandError('ERR Unrecognized sort metric for ORDERBY.');
  const known = [...metrics.keys()].join(', ');
  throw new CommandError(
    `ERR The metric ${name} is not supported: ${reason}. Use one of ${known}.`,
  );
}

/** A process that only forwards has none. */
function ownedSlots({
  context: { shards, coordinator },
}: Client<'coordinator' | 'shards'>): number[] {
  if (shards?.isServing === false) return [];
  const { slots } = coordinator.stateMachine.slots.ownership;
  return Array.from({ length: slotCount }, (_, slot) => slot).filter((slot) =>
    hasSlot(slots, slot),
  );
}

function rangeOf(args: readonly string[]): [first: number, last: number] {
  const [first = null, last = null] = args
    .slice(3)
    .map((text) => (/^0\d/.test(text) ? null : parseSlot(text)));
  if (first === null || last === null) throw new CommandError(invalidSlot);
  if (first <= last) return [first, last];
  throw new CommandError(`ERR Start slot number ${first} is greater than end slot number ${last}`);
}

function orderOf(args: readonly string[]): { limit: number; sign: number } {
  const order = { limit: defaultLimit, sign: -1 };
  const seen = new Set<keyof typeof order>();
  for (let i = 4; i < args.length; i++) {
    const word = (args[i] as string).toLowerCase();
    const kind = word === 'limit' && i + 1 < args.length ? 'limit' : 'sign';
    if (kind === 'limit') order.limit = limitOf(args[++i] as string);
    else if (word === 'asc' || word === 'desc') order.sign = word === 'asc' ? 1 : -1;
    else throw new CommandError('ERR syntax error');
    if (seen.has(kind))
      throw new CommandError('ERR Multiple filters of the same type are disallowed.');
    seen.add(kind);
  }
  return order;
}

function limitOf(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text) && Number(text) <= slotCount) return Number(text);
  throw new CommandError(
    `ERR Limit has to lie in between 1 and ${slotCount} (maximum number of slots).`,
  );
}
