import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { demanded, withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'cold-keys';

/** A type of value: how to write one with these elements, and how to get them back. */
interface Kind {
  write(key: string, elements: readonly string[]): Command;
  read(key: string): Command;
}

const kinds: readonly Kind[] = [
  { write: (key, all) => ['SET', key, all.join()], read: (key) => ['GET', key] },
  { write: (key, all) => ['RPUSH', key, ...all], read: (key) => ['LRANGE', key, '0', '-1'] },
  {
    write: (key, all) => ['HSET', key, ...all.flatMap((one, i) => [`f${i}`, one])],
    read: (key) => ['HVALS', key],
  },
  {
    write: (key, all) => ['ZADD', key, ...all.flatMap((one, i) => [String(i), one])],
    read: (key) => ['ZRANGE', key, '0', '-1'],
  },
];

/** A key that is written once, and perhaps ended once. */
interface Life {
  readonly key: string;
  readonly kind: Kind;
  readonly elements: readonly string[];
  readonly write: Call;
  /** Its deletion, or the command that gave it a deadline. */
  end: Call | null;
}

/**
 * Keys of several types and sizes rest long enough to leave memory. Each keeps its content until it
 * is deleted or expires, a deleted one never returns, and SCAN finds all that exist.
 */
export const coldKeys: Workload = {
  name,
  weight: 8,
  suits: ({ disk }) => disk !== null,
  start(stage) {
    const { random, plan } = stage;
    const group = new ClientGroup(stage, name);
    const lives: Life[] = [];
    let keys = 0;

    const create: Turn = async (client) => {
      // Keys share slots, because a lookup in an empty slot reads nothing.
      const key = `cold:{${++keys % 5}}${keys}`;
      const kind = random.pick(kinds);
      const length = random.pick([1, 1, 3, 3, 20, 20, 700]);
      const elements = Array.from({ length }, (_, i) => `${key}:${i}`.padEnd(24, '.'));
      const write = await client.send(kind.write(key, elements));
      if (isAcknowledged(write)) lives.push({ key, kind, elements, write, end: null });
    };
    const ending = new Set<Life>();
    const turn: Turn = async (client) => {
      if (lives.length === 0 || random.chance(0.35)) return create(client);
      const life = random.pick(lives);
      if (ending.has(life) || random.chance(0.6)) return look(client, life, ending);
      ending.add(life);
      const ttl = String(Math.ceil(random.between(0.01, 0.5) * plan.troubleMs));
      life.end = await client.send(
        random.chance(0.5) ? ['DEL', life.key] : ['PEXPIRE', life.key, ttl],
      );
    };
    for (let left = 3; left > 0; left--) group.add(turn, { protocol: 2 });

    const check = () =>
      withClient(stage, `${name}-reader`, { protocol: 2 }, async (client) => {
        const scanned = await scanAll(client);
        for (const life of lives) {
          judge(life, await client.insist(life.kind.read(life.key)), ending);
          const isThere = scanned.has(life.key);
          if (ending.has(life) ? !isThere || !isDeleted(life, Infinity) : isThere) continue;
          throw new Violation(name, `SCAN ${isThere ? 'finds' : 'misses'} ${life.key}`);
        }
      });
    const probe = async (client: SimulatedClient, key: string) =>
      void (await client.demand(['GET', key]));
    return running(stage, group, { probe, check });
  },
};

async function look(client: SimulatedClient, life: Life, ending: ReadonlySet<Life>): Promise<void> {
  const read = await client.send(life.kind.read(life.key));
  if (read.outcome.kind === 'reply') judge(life, read, ending);
}

function isDeleted({ end }: Life, beforeMs: number): boolean {
  return end?.command[0] === 'DEL' && isAcknowledged(end) && end.endedMs < beforeMs;
}

function judge(life: Life, read: Call, ending: ReadonlySet<Life>): void {
  const found = [replyOf(read) ?? []].flat().join().split(',').sort().join();
  if (found === '' ? ending.has(life) : found === [...life.elements].sort().join()) {
    if (found === '' || !isDeleted(life, read.sentMs)) return;
    throw violationBy(name, 'a deleted key has returned', life.end as Call, read);
  }
  throw violationBy(name, 'a key has lost its content', life.write, read);
}

async function scanAll(client: SimulatedClient): Promise<Set<string>> {
  const found = new Set<string>();
  let cursor = '0';
  do {
    const call = await client.insist(['SCAN', cursor, 'MATCH', 'cold:*', 'COUNT', '100']);
    const [next, keys] = demanded(call) as [string, string[]];
    for (const key of keys) found.add(key);
    cursor = next;
  } while (cursor !== '0');
  return found;
}
