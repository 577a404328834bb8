import { revision, slotCount } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { syntaxError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { allKeys, genericCommand } from '../table/definition.ts';
import type { LackingData } from './lacking-data.ts';

const common = {
  flags: ['write'],
  since: '8.4.0',
  revision: revision.second,
  complexity: 'O(N) where N is the number of keys.',
} satisfies Partial<DataCommand>;

/** `LEAVEOUT what [key ...]` stands for a write of data that Kiwi lacks. */
export const leaveOut = genericCommand({
  ...common,
  name: 'leaveout',
  arity: -2,
  keys: allKeys(2, 'RM', 'delete'),
  summary: 'Deletes keys to which another server has given a value that Kiwi lacks.',
  work: 'constant',
  handler: ({ db, effects }, args, reply) => {
    const deletions = deleteKeys(db, args.slice(2));
    effects?.replaceAll(deletions);
    reply.ok();
  },
});

export const leaveOutCall = ({ what, keys }: LackingData): readonly string[] => [
  'LEAVEOUT',
  what,
  ...keys,
];

/** `TRIMSLOTS RANGES count first last ...` comes from a node of a cluster that gives up slots. */
export const trimSlots = genericCommand({
  ...common,
  name: 'trimslots',
  arity: -5,
  keys: [],
  summary: 'Deletes the keys of ranges of slots.',
  work: 'constant',
  handler: ({ db, keyspace, effects }, args, reply) => {
    const slots = [...trimmedSlots(args)];
    // A cluster of Valkey has several databases.
    const deletions = keyspace.databases.flatMap((one) => {
      const deleted = deleteKeys(one, slots.flatMap((slot) => [...one.keysOfSlot(slot)]).sort());
      if (one === db || deleted.length === 0) return deleted;
      return [['SELECT', String(one.index)], ...deleted, ['SELECT', String(db.index)]];
    });
    effects?.replaceAll(deletions);
    reply.ok();
  },
});

export function trimmedSlots(args: readonly string[]): ReadonlySet<number> {
  const bounds = args.slice(3).map(Number);
  const areSlots = bounds.every((slot) => Number.isInteger(slot) && slot >= 0 && slot < slotCount);
  if (!areSlots || bounds.length !== 2 * Number(args[2])) throw syntaxError;
  const slots = new Set<number>();
  for (let i = 0; i < bounds.length; i += 2) {
    for (let slot = bounds[i] as number; slot <= (bounds[i + 1] as number); slot++) slots.add(slot);
  }
  return slots;
}

/** These come from a followed server or an append-only file, never from a client. */
export const replicatedCommands: readonly DataCommand[] = [leaveOut, trimSlots];

/** Returns the effects. */
function deleteKeys(db: Database, keys: readonly string[]): (readonly string[])[] {
  const deleted = keys.filter((key) => db.delete(key));
  for (const key of deleted) db.notify('g', 'del', key);
  return deleted.map((key) => ['DEL', key]);
}
