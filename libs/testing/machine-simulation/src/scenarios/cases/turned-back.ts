// Commands that meet a slot which is frozen, or has left.
import assert from 'node:assert/strict';
import { keySlot } from '@kiwi/keyspace';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Resharder } from '../../operator/resharding.ts';
import { all, clientAt, cut, expectReply, isolate, stallDisks, withForwarder } from '../cast.ts';
import {
  endMoves,
  expectReplies,
  growing,
  holdEarlierMove,
  interceptCalls,
  keepTable,
  moveUntil,
  movingCastOf,
  shrinking,
  smallMoves,
} from '../moving-cast.ts';
import { untilStep } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Commands that reach the former owner run at the new one. */
export const commandsAtFormerOwner: Scenario = {
  ...growing,
  async play(stage) {
    const { bystander } = await movingCastOf(stage);
    const connect = () => clientAt(stage, bystander);
    const [writer, reader, counter, other] = await Promise.all([
      connect(),
      connect(),
      connect(),
      connect(),
    ]);
    await expectReply(writer, 'MSET a 1 {a}read 1 {a}other 1 b 1', 'OK');
    await moveUntil(stage, 'FREEZE');
    const learn = keepTable(stage, bystander);
    await new Resharder(stage).untilMoved();
    stage.scheduler.after(50, learn);
    const calls = [
      writer.send(['INCR', 'a']),
      reader.send(['GET', '{a}read']),
      counter.send(['DBSIZE']),
      other.transaction([['INCR', '{a}other']]),
    ];
    await expectReplies(calls, [2, '1', 4, [2]]);
    await endMoves(stage);
  },
};

/** Neither a command nor a script changes a key whose copy is on its way. */
export const writesWhileFrozen: Scenario = {
  ...growing,
  async play(stage) {
    const { source, target, bystander } = await movingCastOf(stage);
    const writer = await clientAt(stage, bystander);
    const scripter = await clientAt(stage, source);
    await expectReply(writer, 'SET a 1', 'OK');
    await moveUntil(stage, 'FREEZE');
    const learn = keepTable(stage, bystander);
    target.loop.pause();
    const write = writer.send(['INCR', 'a']);
    await scripter.demand(['EVAL', "redis.pcall('INCR', 'a')", '0']);
    await stage.scheduler.sleep(50);
    target.loop.resume();
    learn();
    await expectReplies([write], [2]);
    await endMoves(stage);
  },
};

/** A write that follows CANCEL in the log does not pass an earlier one that was turned back. */
export const pipelineAroundCancel: Scenario = {
  ...growing,
  async play(stage) {
    const { target, bystander } = await movingCastOf(stage);
    const client = await clientAt(stage, bystander);
    await moveUntil(stage, 'FREEZE');
    const learn = keepTable(stage, bystander);
    target.loop.pause();
    await expectReply(client, 'SET b 1', 'OK');
    // The source gives up after a second.
    await stage.scheduler.sleep(900);
    stallDisks(stage, 300);
    const first = client.send(['RPUSH', 'a', 'first']);
    await stage.scheduler.sleep(200);
    const second = client.send(['RPUSH', 'a', 'second']);
    await untilStep(stage, 'CANCEL');
    await stage.scheduler.sleep(50);
    target.loop.resume();
    learn();
    await expectReplies([first, second], [1, 2]);
  },
};

/** A write does not go to the new owner while an earlier one is on its way to the former. */
export const pipelineAroundNews: Scenario = {
  ...growing,
  async play(stage) {
    const { source, bystander } = await movingCastOf(stage);
    const client = await clientAt(stage, bystander);
    await moveUntil(stage, 'FREEZE');
    const learn = keepTable(stage, bystander);
    await untilStep(stage, 'ACTIVATE');
    source.loop.pause();
    const first = client.send(['RPUSH', 'a', 'first']);
    await stage.scheduler.sleep(20);
    learn();
    const second = client.send(['RPUSH', 'a', 'second']);
    await stage.scheduler.sleep(50);
    source.loop.resume();
    await expectReplies([first, second], [1, 2]);
  },
};

/** Two writes are in doubt while their shard is emptied. Only one has run, and each runs once. */
export const doubtsAcrossMove: Scenario = {
  ...withForwarder,
  ...smallMoves,
  settings: { 'server-request-timeout-ms': 30_000 },
  async play(stage) {
    const forwarder = stage.cluster.processes.find(
      ({ shard, server }) => shard === 1 && !server?.components.redis.context.shards?.isServing,
    ) as SimulatedProcess;
    const connect = () => clientAt(stage, forwarder, { patienceMs: 60_000 });
    const early = await connect();
    const late = await connect();
    const goOn = await holdEarlierMove(stage, early);
    await expectReply(early, 'INCR a', 1);
    await expectReply(late, 'INCR {a}late', 1);
    const heals = [cut(stage, all, forwarder)];
    const calls = [early.send(['INCR', 'a'])];
    await stage.scheduler.sleep(50);
    heals.push(isolate(stage, forwarder));
    calls.push(late.send(['INCR', '{a}late']));
    goOn();
    await untilStep(stage, 'ACTIVATE', 'a');
    await stage.scheduler.sleep(8_000);
    for (const heal of heals) heal();
    await expectReplies(calls, [2, 2]);
  },
};

/** A flush empties a slot whose copy is on its way. */
export const flushWhileFrozen: Scenario = {
  ...shrinking,
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await expectReply(client, 'MSET a 1 b 1', 'OK');
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    stage.scheduler.after(50, () => target.loop.resume());
    await expectReply(client, 'FLUSHALL', 'OK');
    await endMoves(stage);
    await expectReply(client, 'MGET a b', [null, null]);
  },
};

/** A cluster client's flush at the source ends the copy, so that no key returns with it. */
export const flushAtSource: Scenario = {
  ...shrinking,
  settings: { 'server-mode': 'redirect' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await expectReply(client, 'SET a 1', 'OK');
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    stage.scheduler.after(50, () => target.loop.resume());
    await stage.scheduler.sleep(10);
    await expectReply(client, 'FLUSHALL', 'OK');
    await endMoves(stage);
    await expectReply(await clientAt(stage, target), 'GET a', null);
  },
};

/** A cluster client's flush at the target spares the staged keys, which the source still serves. */
export const flushAtTarget: Scenario = {
  ...shrinking,
  settings: { 'server-mode': 'redirect' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, target);
    await expectReply(await clientAt(stage, source), 'SET a 1', 'OK');
    await moveUntil(stage, 'PIECE');
    source.loop.pause();
    stage.scheduler.after(50, () => source.loop.resume());
    await expectReply(client, 'FLUSHALL', 'OK');
    assert.equal(stage.cluster.slots.ownerOf('a'), 0, 'the flush has met keys of another shard');
    await endMoves(stage);
  },
};

/** A cluster client is told the new owner of a slot for which its write has waited. */
export const clusterClientMeetsMove: Scenario = {
  ...growing,
  settings: { 'server-mode': 'redirect' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const client = await clientAt(stage, source);
    await moveUntil(stage, 'FREEZE');
    target.loop.pause();
    stage.scheduler.after(50, () => target.loop.resume());
    const { outcome } = await client.send(['SET', 'a', '1']);
    const reason = `MOVED ${keySlot('a')} ${target.address}`;
    assert.deepEqual(outcome, { kind: 'refused', reason }, 'the client is not redirected');
  },
};

/** Between RELEASE and ACTIVATE, a cluster client waits, and is not sent to and fro. */
export const clusterClientBetweenOwners: Scenario = {
  ...growing,
  settings: { 'server-mode': 'redirect' },
  async play(stage) {
    const { source, target } = await movingCastOf(stage);
    const atSource = await clientAt(stage, source);
    const atTarget = await clientAt(stage, target);
    await expectReply(atSource, 'SET a 1', 'OK');
    interceptCalls(source, 'activateMove', (send) => stage.scheduler.sleep(200).then(send));
    await moveUntil(stage, 'RELEASE');
    const outcomes = [];
    for (let hops = 0; hops < 3 && outcomes.at(-1)?.kind !== 'reply'; hops++) {
      outcomes.push((await (hops % 2 === 0 ? atTarget : atSource).send(['GET', 'a'])).outcome);
    }
    const errors = outcomes.slice(0, -1).filter((one) => !JSON.stringify(one).includes('MOVED'));
    assert.deepEqual(errors, [], 'the client gets an error');
    assert.deepEqual(outcomes.at(-1), { kind: 'reply', value: '1' }, 'it finds no owner');
  },
};
