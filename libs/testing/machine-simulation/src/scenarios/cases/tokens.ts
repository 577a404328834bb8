// Clients that repeat a write with ONCE.
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { once } from '../../workloads/data/once.ts';
import { clientAt, expectReply, restartFromCheckpoint, withForwarder } from '../cast.ts';
import {
  endMoves,
  expectReplies,
  growing,
  keepTable,
  moveUntil,
  movingCastOf,
} from '../moving-cast.ts';
import { append, before, completeBackup, expectRestore, push, settings } from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

/** The clients of the workload go on while the leader restarts from its checkpoint. */
export const tokensAcrossRestart: Scenario = {
  ...withForwarder,
  async play(stage, { leader }) {
    const clients = once.start(stage);
    await stage.scheduler.sleep(1_000);
    await restartFromCheckpoint(stage, leader);
    await clients.stop();
    await clients.check();
  },
};

/** Retries that meet a frozen slot keep their tokens, and find the records at the new owner. */
export const tokensAcrossMove: Scenario = {
  ...growing,
  async play(stage) {
    const { source, target, bystander } = await movingCastOf(stage);
    const connect = () => Promise.all([source, bystander].map((one) => clientAt(stage, one)));
    const writers = await connect();
    const others = await connect();
    const attempts = () => [
      ...writers.map((one) => one.send(['ONCE', 'a b', 'INCR', 'a'])),
      ...others.map((one) =>
        one.transaction([
          ['ONCE', 't'],
          ['INCR', '{a}2'],
        ]),
      ),
    ];
    const replies = [1, 1, ['OK', 1], ['OK', 1]];
    await expectReplies(attempts(), replies);
    const late = await clientAt(stage, source);
    await moveUntil(stage, 'FREEZE');
    const learn = keepTable(stage, bystander);
    target.loop.pause();
    const retries = attempts();
    await stage.scheduler.sleep(50);
    retries.push(late.send(['ONCE', 'a b', 'INCR', 'a']));
    await stage.scheduler.sleep(50);
    target.loop.resume();
    learn();
    await expectReplies(retries, [...replies, 1]);
    await endMoves(stage);
    await expectReplies(attempts(), replies);
    await late.send(['ONCE', 'u', 'DEL', 'a', 'b'], { expected: /^CROSSSLOT/ });
    await expectReply(writers[0] as SimulatedClient, 'MGET a {a}2', ['1', '1']);
  },
};

/** A restore to before a write ends before its first attempt, and not before its retry. */
export const restoreBeforeToken: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    await append(stage, client, 'e1');
    for (let i = 0; i < 2; i++) await client.demand(['ONCE', 't', ...push('e2')]);
    await append(stage, client, 'e3');
    const store = await completeBackup(stage);
    await expectRestore(stage, store, before(push('e3')), 'e1,e2');
    await expectRestore(stage, store, before(push('e2')), 'e1');
  },
};
