import { isDeepStrictEqual } from 'node:util';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { describeReply, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'deep-pipelines';
/** Each command costs real time on every member. */
const commandsMax = 600;
const swap = `local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old`;

type Values = Map<string, string>;

/** A command or a transaction, with what it does to the values and what it then replies. */
interface Step {
  readonly commands: readonly Command[];
  readonly run: (values: Values) => PlainReply;
}

/**
 * Each client has a few keys of its own, and never waits for a reply while their slots move. So
 * only one reply is right for each command, however often it is turned back.
 */
export const deepPipelines: Workload = {
  name,
  suits: ({ resharding }) => resharding !== null,
  isMandatory: true,
  start(stage) {
    const group = new ClientGroup(stage, name);
    for (let id = 1; id <= 2; id++) {
      const owner = new KeyOwner(stage, `deep-${id}`);
      group.add((client) => owner.stream(client), { protocol: 2, slowness: 4 });
    }
    const probe = async (client: SimulatedClient, key: string) =>
      void (await client.demand(['APPEND', key, 'a']));
    // The clients check each reply at once.
    return running(stage, group, { probe, check: () => Promise.resolve() });
  },
};

class KeyOwner {
  readonly #stage: Stage;
  readonly #prefix: string;
  #tags: readonly string[] = [];
  #values: Values = new Map();
  /** The last calls, as evidence. */
  #calls: Call[] = [];
  #serial = 0;
  #commandsLeft = commandsMax / 2;

  constructor(stage: Stage, prefix: string) {
    this.#stage = stage;
    this.#prefix = prefix;
    this.#takeFreshKeys();
  }

  async stream(client: SimulatedClient): Promise<void> {
    const { random, scheduler, cluster } = this.#stage;
    const sent: Promise<readonly [Step, Call]>[] = [];
    const isMoving = () => !cluster.slots.isAtRest;
    const gapMs = random.pick([0.3, 1, 4]);
    for (let part = 0; part < 40 && client.connection !== null; part++) {
      const hasReserve = this.#commandsLeft > 0;
      if (part > 0 && !(hasReserve && (isMoving() || random.chance(0.3)))) break;
      const length = hasReserve && isMoving() ? random.pick([1, 3, 6, 30]) : random.integer(1, 3);
      if (isMoving()) this.#commandsLeft -= length;
      for (const step of Array.from({ length }, () => this.#drawStep()))
        sent.push(client.pipeline(step.commands).then((calls) => [step, calls.at(-1) as Call]));
      await scheduler.sleep(random.exponential(gapMs));
    }
    for (const [step, call] of await Promise.all(sent)) {
      this.#calls = [...this.#calls.slice(-12), call];
      if (call.outcome.kind === 'refused') continue;
      // Such a write may still take effect at any time.
      if (call.outcome.kind === 'unknown') return this.#takeFreshKeys();
      const due = step.run(this.#values);
      if (isDeepStrictEqual(call.outcome.value, due) || lacksOnlyRead(call, due)) continue;
      const text = `the last of these must get ${describeReply(due)}`;
      throw violationBy('order of a connection', text, ...this.#calls);
    }
  }

  #takeFreshKeys(): void {
    const serial = ++this.#serial;
    this.#tags = ['x', 'y', 'z'].map((one) => `{${this.#prefix}:${serial}:${one}}`);
    this.#values = new Map();
  }

  #drawStep(): Step {
    const { random } = this.#stage;
    const tag = random.pick(this.#tags);
    const [key = '', twin = ''] = random.shuffled([`${tag}a`, `${tag}b`]);
    const spread = this.#tags.map((one) => one + random.pick(['a', 'b']));
    const value = `${++this.#serial};`;
    const get = (values: Values, one: string) => values.get(one) ?? null;
    const append = (values: Values, one: string) =>
      (values.set(one, (get(values, one) ?? '') + value).get(one) as string).length;
    const replace = (values: Values) => [get(values, key), values.set(key, value)][0] as PlainReply;
    const step = (weight: number, run: Step['run'], ...commands: Command[]) => ({
      weight,
      run,
      commands,
    });
    return random.weighted([
      step(6, (values) => append(values, key), ['APPEND', key, value]),
      step(4, (values) => get(values, key), ['GET', key]),
      step(2, replace, ['SET', key, value, 'GET']),
      step(1, replace, ['EVAL', swap, '1', key, value]),
      step(2, (values) => spread.map((one) => get(values, one)), ['MGET', ...spread]),
      step(1, (values) => spread.filter((one) => values.delete(one)).length, ['DEL', ...spread]),
      step(
        2,
        (values) => {
          for (const one of spread) values.set(one, value);
          return 'OK';
        },
        ['MSET', ...spread.flatMap((one) => [one, value])],
      ),
      step(
        1,
        (values) => [append(values, key), get(values, twin)],
        ['MULTI'],
        ['APPEND', key, value],
        ['GET', twin],
        ['EXEC'],
      ),
    ]);
  }
}

/** A node whose disk fails gives the read of a transaction an error, and still runs its write. */
function lacksOnlyRead(call: Call, due: unknown): boolean {
  const [written, read] = [replyOf(call)].flat() as unknown[];
  const isUnreadable = read instanceof ErrorReply && read.line.startsWith('IOERR');
  return call.command[0] === 'EXEC' && isUnreadable && written === [due].flat()[0];
}
