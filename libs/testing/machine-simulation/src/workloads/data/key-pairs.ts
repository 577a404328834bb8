import { keySlot } from '@kiwi/keyspace';
import { shardOfSlot } from '@kiwi/sharding';
import type { KeyHistory } from '../../checks/key-histories.ts';
import { keyPairModel } from '../../checks/models.ts';
import type { Call } from '../../clients/call.ts';
import type { Outcome } from '../../clients/outcome.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload } from './data-workload.ts';
import type { Shared } from './data-workload.ts';

const names = ['MSET', 'MSET', 'MSET', 'MGET', 'MGET', 'MGET', 'DEL', 'UNLINK', 'EXISTS', 'TOUCH'];

/**
 * Commands whose keys are in several shards. Each history is that of two keys in different slots
 * of one shard, which shows that a part is atomic. A command uses up to four such pairs.
 */
export const keyPairs: Workload = {
  name: 'key-pairs',
  suits: mayHaveShards,
  start: (stage) => workloadFor(stage).start(stage),
};

function workloadFor(stage: Stage): Workload {
  return dataWorkload({
    name: keyPairs.name,
    model: keyPairModel,
    usesPerKey: 50,
    slowness: 2,
    turn: (shared) => async (client) => {
      const length = shared.random.chance(0.5) ? 1 : shared.random.integer(2, 6);
      await Promise.all(Array.from({ length }, () => useSomePairs(shared, client)));
    },

    async probe(client, key) {
      const keys = ['a', 'b', 'c', 'd'].map((suffix) => key + suffix);
      await client.demand(['MSET', ...keys.flatMap((one) => [one, 'v'])]);
      await client.demand(['MGET', ...keys]);
      await client.demand(['DEL', ...keys]);
    },

    readAll: (client, key) => client.insist(['MGET', key, twinOf(key, stage)]),
  });
}

async function useSomePairs(shared: Shared, client: SimulatedClient): Promise<void> {
  const { stage, random, keys, unique } = shared;
  const name = random.pick(names);
  const pairs = [...new Set(Array.from({ length: random.integer(1, 4) }, () => keys.pick()))];
  const values = pairs.map(() => (name === 'MSET' ? [unique()] : []));
  const argsWith = (keyOf: (pair: KeyHistory) => string) =>
    pairs.flatMap((pair, i) => [keyOf(pair), ...(values[i] ?? [])]);
  const firsts = argsWith(({ key }) => key);
  const twins = argsWith(({ key }) => twinOf(key, stage));
  const call = await client.send([name, ...firsts, ...twins]);
  if (call.outcome.kind === 'unknown' && call.outcome.reason.includes('only some shards')) {
    stage.reached('a divided write is indeterminate');
  }
  for (const [i, { calls }] of pairs.entries()) {
    const command = [name, ...(values[i] ?? [])];
    calls.push({ ...call, command, outcome: outcomeForPair(call, i, pairs.length) });
  }
}

/** What the outcome of a command says about one of its pairs. */
function outcomeForPair({ outcome }: Call, position: number, pairs: number): Outcome {
  if (outcome.kind !== 'reply') return outcome;
  const { value } = outcome;
  if (Array.isArray(value)) {
    return { kind: 'reply', value: value.filter((_, i) => i % pairs === position) };
  }
  if (typeof value !== 'number' || value === 0) return outcome;
  if (value === 2 * pairs) return { kind: 'reply', value: 2 };
  // The model rejects a count that whole pairs cannot give.
  if (value % 2 === 1 || value > 2 * pairs) return outcome;
  return { kind: 'unknown', reason: `${value} keys of ${pairs} pairs`, before: 'its reply' };
}

/** A key in another slot of the same shard. If slots move, only its own slot stays with it. */
export function twinOf(key: string, { plan: { shards, resharding } }: Stage): string {
  if (resharding !== null) return `{${key}}+`;
  const slot = keySlot(key);
  for (let n = 0; ; n++) {
    const other = keySlot(`${key}+${n}`);
    if (other !== slot && shardOfSlot(other, shards) === shardOfSlot(slot, shards)) {
      return `${key}+${n}`;
    }
  }
}
