// Who takes part in a scenario about one move, and how the scenario holds that move at a step.
import assert from 'node:assert/strict';
import type { Cancel } from '@kiwi/kernel';
import { replyOf } from '../clients/call.ts';
import type { Call } from '../clients/call.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { MoveStep } from '../machines/slot-history.ts';
import { Resharder } from '../operator/resharding.ts';
import { checkMovesHaveEnded } from '../run/moves-are-sound.ts';
import type { Stage } from '../stage/stage.ts';
import { beginResharding, setProcesses, untilStep } from './resharding-cast.ts';

/** The key `a` moves when one shard becomes two, and when two become one. The key `b` stays. */
export const growing = { machines: 1, shards: 1 };
export const shrinking = { machines: 1, shards: 2 };
/** Each slot with a key moves by itself, in small pieces. */
export const smallMoves = {
  moveLimits: { keysMax: 1, bytesMax: 2 ** 20, pieceBytes: 100, heavyBytes: 2 ** 30 },
};

interface MovingCast {
  readonly source: SimulatedProcess;
  readonly target: SimulatedProcess;
  /** It never has a shard. */
  readonly bystander: SimulatedProcess;
}

/** Gives the only machine three processes. */
export async function movingCastOf(stage: Stage): Promise<MovingCast> {
  await setProcesses(stage, 3);
  const [first, second, bystander] = [0, 1, 2].map((index) =>
    stage.cluster.processes.find(({ shard }) => shard === index),
  );
  const [source, target] = stage.plan.shards === 1 ? [first, second] : [second, first];
  return { source, target, bystander } as MovingCast;
}

/** Begins the change between one shard and two, and resolves at this step of the key `a`. */
export async function moveUntil(stage: Stage, step: MoveStep): Promise<void> {
  void beginResharding(stage, 3 - stage.plan.shards);
  await untilStep(stage, step, 'a');
}

/**
 * Lets two shards begin to become one, and holds the move before that of the key `a` until the
 * result is called. A fault may begin then which would have kept the change from starting. It needs
 * `smallMoves`.
 */
export async function holdEarlierMove(stage: Stage, client: SimulatedClient): Promise<Cancel> {
  await client.demand(['MSET', 'd', 'earlier', '{a}', 'later']);
  void beginResharding(stage, 1);
  await untilStep(stage, 'FREEZE', 'd');
  const { loop } = stage.cluster.leaderOf(0) as SimulatedProcess;
  loop.pause();
  return () => loop.resume();
}

/** Waits until all slots have moved, and nothing of any move is left. */
export async function endMoves(stage: Stage): Promise<void> {
  await new Resharder(stage).untilMoved();
  await checkMovesHaveEnded(stage);
}

/** The process keeps its table of slots. It learns the newest one when the result is called. */
export function keepTable({ cluster }: Stage, { server }: SimulatedProcess): Cancel {
  const known = server?.components.shard?.slots;
  assert.ok(known !== undefined);
  known.take = () => undefined;
  return () => {
    Reflect.deleteProperty(known, 'take');
    known.take(cluster.slots.table);
  };
}

/** Checks the replies of calls that were sent before. */
export async function expectReplies(calls: readonly Promise<Call>[], expected: readonly unknown[]) {
  const replies = (await Promise.all(calls)).map(replyOf);
  const texts = [replies, expected].map((value) => JSON.stringify(value));
  assert.deepEqual(replies, expected, `the replies are ${texts.join(' instead of ')}`);
}

/**
 * Lets the scenario decide what becomes of a process's control calls of one method. It can change
 * the answer, lose it, or send the request late.
 */
export function interceptCalls(
  { server }: SimulatedProcess,
  method: string,
  intercept: (send: () => Promise<unknown>, to: { host: string; port: number }) => Promise<unknown>,
): void {
  const transport = server?.components.shard?.transport;
  assert.ok(transport !== undefined);
  const call = transport.call.bind(transport);
  transport.call = (address, name, ...rest) => {
    const send = () => call(address, name, ...rest);
    return name === method ? intercept(send, address) : send();
  };
}
