import type { SeededRandom } from '@kiwi/kernel/testing';
import { KeyHistories } from '../../checks/key-histories.ts';
import type { KeyHistory } from '../../checks/key-histories.ts';
import type { Model } from '../../checks/models.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { ClientOptions, SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

/** What the clients of one workload share. */
export interface Shared {
  readonly stage: Stage;
  readonly random: SeededRandom;
  readonly keys: KeyHistories;
  readonly group: ClientGroup;
  /** Returns another text at each call. */
  readonly unique: () => string;
}

/** A workload whose keys each follow a sequential model. */
export interface DataWorkload<State> {
  readonly name: string;
  readonly model: Model<State>;
  /** After so many uses, a fresh key replaces a key. */
  readonly usesPerKey: number;
  /** It stretches the pauses of the clients, if their turns cost much. */
  readonly slowness?: number;
  /** Without it, a run has two to four. */
  readonly clients?: number;
  /** The options of the clients that take turns, and of the one that reads the final state. */
  readonly clientOptions?: Pick<ClientOptions, 'database' | 'protocol'>;
  /** Returns what all clients of a run do again and again. It adds their calls to the keys. */
  turn(shared: Shared): Turn;
  /** Runs each kind of command on a key that has no history. */
  probe(client: SimulatedClient, key: string): Promise<void>;
  readAll(client: SimulatedClient, key: string): Promise<Call>;
  /** A further check, which gives a shorter proof than the search. `last` is from `readAll`. */
  check?(history: KeyHistory, last: Call): void;
}

export function dataWorkload<State>(definition: DataWorkload<State>): Workload {
  const { name, slowness = 1, clientOptions = {} } = definition;
  return {
    name,
    start(stage) {
      const { random } = stage;
      const keys = new KeyHistories(stage, name, definition.usesPerKey);
      let values = 0;
      const group = new ClientGroup(stage, name);
      const turn = definition.turn({ stage, random, keys, group, unique: () => `v${++values}` });
      const { clients = random.integer(2, 4) } = definition;
      for (let i = 0; i < clients; i++) group.add(turn, { ...clientOptions, slowness });
      const check = async (): Promise<void> => {
        await withClient(stage, `${name}-reader`, clientOptions, async (client) => {
          for (const history of keys.all) {
            const last = await definition.readAll(client, history.key);
            history.calls.push(last);
            definition.check?.(history, last);
          }
        });
        keys.check(definition.model);
      };
      return running(stage, group, {
        probe: (client, key) => definition.probe(client, key),
        check,
      });
    },
  };
}

/** A command to send, and how its call goes into a history. */
export interface Step {
  readonly history: KeyHistory;
  readonly command: Command;
  /** The command of the model that has the same effect and reply, if it is another one. */
  readonly meaning?: Command;
}

/** Sends the steps in one pipeline, and records their calls. */
export async function perform(client: SimulatedClient, steps: readonly Step[]): Promise<Call[]> {
  const calls = await client.pipeline(steps.map(({ command }) => command));
  for (const [i, { history, command, meaning = command }] of steps.entries()) {
    history.calls.push({ ...(calls[i] as Call), command: meaning });
  }
  return calls;
}

/** Most turns have one step, and the others a short pipeline. */
export function someSteps(random: SeededRandom, step: () => Step): Step[] {
  return Array.from({ length: random.chance(0.7) ? 1 : random.integer(2, 5) }, step);
}
