import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { keyPairModel } from '../../checks/models.ts';
import { describeCall, replyOf } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import type { Outcome } from '../../clients/outcome.ts';
import { demanded } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload } from './data-workload.ts';
import type { Shared } from './data-workload.ts';
import { twinOf } from './key-pairs.ts';

type Entry = readonly [key: string, value: string];

/** A transaction that Kiwi divides among shards. */
interface Form {
  /** What it does to each pair, as a command of the model. */
  readonly meaning: 'MSET' | 'DEL' | 'EXISTS';
  commands(entries: readonly Entry[]): Command[];
}

/** Each value has its own deadline, which no clock of a run reaches. */
const deadlineOf = (value: string): string => String(Date.UTC(2200, 0, 1) + Number(value.slice(1)));

const msetWithDeadlines: Form = {
  meaning: 'MSET',
  commands: (entries) => [
    ['MSET', ...entries.flat()],
    ...entries.map(([key, value]) => ['PEXPIREAT', key, deadlineOf(value)]),
  ],
};

/** These need `divide-multi`. */
const series: readonly Form[] = [
  {
    meaning: 'MSET',
    commands: (entries) => entries.map((entry) => ['SET', ...entry, 'PXAT', deadlineOf(entry[1])]),
  },
  {
    meaning: 'DEL',
    commands: (entries) => entries.map(([key], i) => [i % 2 === 0 ? 'DEL' : 'UNLINK', key]),
  },
  { meaning: 'EXISTS', commands: (entries) => entries.map(([key]) => ['EXISTS', key]) },
];

/**
 * Transactions whose keys are in several shards. As in `key-pairs`, each history is that of two
 * keys of one shard. No key may have a value without the deadline that was written with it.
 */
export const dividedTransactions: Workload = {
  name: 'divided-transactions',
  suits: mayHaveShards,
  start: (stage) => workloadFor(stage).start(stage),
};

function workloadFor(stage: Stage): Workload {
  const dividesSeries = stage.plan.settings['server-cross-slot'] === 'divide-multi';
  const forms = [msetWithDeadlines, ...(dividesSeries ? series : [])];
  const readPair = (key: string): Command => ['MGET', key, twinOf(key, stage)];
  return dataWorkload({
    name: dividedTransactions.name,
    model: keyPairModel,
    usesPerKey: 50,
    slowness: 2,
    turn: (shared) => async (client) => {
      const { random, keys } = shared;
      const step = async (): Promise<void> => {
        if (random.chance(0.5)) return transact(shared, client, random.pick(forms));
        const { key, calls } = keys.pick();
        if (random.chance(0.3)) return checkDeadline(client, key);
        calls.push({ ...(await client.send(readPair(key))), command: ['MGET'] });
      };
      await Promise.all(Array.from({ length: random.pick([1, 1, 2, 4]) }, step));
    },

    async probe(client, key) {
      const entries = ['a', 'b', 'c', 'd'].map((suffix): Entry => [key + suffix, 'v0']);
      for (const form of forms) demanded(await client.transaction(form.commands(entries)));
    },

    readAll: (client, key) => client.insist(readPair(key)),
  });
}

async function transact(shared: Shared, client: SimulatedClient, form: Form): Promise<void> {
  const { stage, random, keys, unique } = shared;
  const pairs = [...new Set(Array.from({ length: random.integer(1, 4) }, () => keys.pick()))];
  const firsts = pairs.map(({ key }): Entry => [key, unique()]);
  const twins = firsts.map(([key, value]): Entry => [twinOf(key, stage), value]);
  const commands = form.commands([...firsts, ...twins]);
  const call = await client.transaction(commands);
  if (call.outcome.kind === 'unknown' && call.outcome.reason.includes('only some shards')) {
    stage.reached('a divided transaction is indeterminate');
  }
  for (const [i, { calls }] of pairs.entries()) {
    const command = form.meaning === 'MSET' ? ['MSET', firsts[i]?.[1] ?? ''] : [form.meaning];
    calls.push({ ...call, command, outcome: outcomeForPair(call, commands, i) });
  }
}

/** What the outcome of EXEC says about one pair. The model rejects a reply that stays as it is. */
function outcomeForPair(
  { outcome }: Call,
  commands: readonly Command[],
  position: number,
): Outcome {
  if (outcome.kind !== 'reply') return outcome;
  const values = outcome.value;
  if (!Array.isArray(values) || values.length !== commands.length) return outcome;
  const isSet = ([name]: Command): boolean => name === 'MSET' || name === 'SET';
  if (commands.some(isSet)) {
    const isConfirmed = commands.every((command, i) => values[i] === (isSet(command) ? 'OK' : 1));
    return isConfirmed ? { kind: 'reply', value: 'OK' } : outcome;
  }
  const counts: PlainReply[] = values.filter((_, i) => i % (values.length / 2) === position);
  return { kind: 'reply', value: Number(counts[0]) + Number(counts[1]) };
}

/** @throws Violation if the key has a value without its deadline */
async function checkDeadline(client: SimulatedClient, key: string): Promise<void> {
  const call = await client.transaction([
    ['GET', key],
    ['PEXPIRETIME', key],
  ]);
  const reply = replyOf(call);
  if (!Array.isArray(reply)) return;
  const [value, deadline] = reply;
  if (String(deadline) === (typeof value === 'string' ? deadlineOf(value) : '-2')) return;
  throw new Violation('a value has its deadline', `${key}: ${describeCall(call)}`);
}
