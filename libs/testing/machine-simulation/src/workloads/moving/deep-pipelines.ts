import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { append, OwnedKeys } from './owned-keys.ts';
import type { Step, Values } from './owned-keys.ts';

const name = 'deep-pipelines';
/** Each command costs real time on every member. */
const commandsMax = 600;
const swap = `local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old`;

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
  readonly #keys: OwnedKeys;
  #commandsLeft = commandsMax / 2;

  constructor(stage: Stage, prefix: string) {
    this.#stage = stage;
    this.#keys = new OwnedKeys(prefix);
  }

  async stream(client: SimulatedClient): Promise<void> {
    const { random, scheduler, cluster } = this.#stage;
    const isMoving = () => !cluster.slots.isAtRest;
    const gapMs = random.pick([0.3, 1, 4]);
    for (let part = 0; part < 40 && client.connection !== null; part++) {
      const hasReserve = this.#commandsLeft > 0;
      if (part > 0 && !(hasReserve && (isMoving() || random.chance(0.3)))) break;
      const length = hasReserve && isMoving() ? random.pick([1, 3, 6, 30]) : random.integer(1, 3);
      if (isMoving()) this.#commandsLeft -= length;
      for (const step of Array.from({ length }, () => this.#drawStep()))
        this.#keys.send(client, [step]);
      await scheduler.sleep(random.exponential(gapMs));
    }
    await this.#keys.check();
  }

  #drawStep(): Step {
    const { random } = this.#stage;
    const tag = random.pick(this.#keys.tags);
    const [key = '', twin = ''] = random.shuffled([`${tag}a`, `${tag}b`]);
    const spread = this.#keys.tags.map((one) => one + random.pick(['a', 'b']));
    const value = this.#keys.nextValue();
    const get = (values: Values, one: string) => values.get(one) ?? null;
    const replace = (values: Values) => [get(values, key), values.set(key, value)][0] as PlainReply;
    const step = (weight: number, run: Step['run'], ...commands: Command[]) => ({
      weight,
      run,
      commands,
    });
    return random.weighted([
      step(6, (values) => append(values, key, value), ['APPEND', key, value]),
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
        (values) => [append(values, key, value), get(values, twin)],
        ['MULTI'],
        ['APPEND', key, value],
        ['GET', twin],
        ['EXEC'],
      ),
    ]);
  }
}
