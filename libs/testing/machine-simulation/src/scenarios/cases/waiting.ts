import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import { checkMembersAgree } from '../../run/members-agree.ts';
import {
  all,
  catchUpBySnapshot,
  checkpoint,
  clientAt,
  cut,
  delay,
  expectReply,
  isolate,
  reset,
  shortLog,
  stallDisks,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** A worker whose node has died takes no job. */
export const deadWorker: Scenario = {
  async play(stage, { leader, follower }) {
    const producer = await clientAt(stage, leader);
    const worker = await clientAt(stage, follower);
    void worker.send(['BRPOP', 'jobs', '20']);
    await stage.scheduler.sleep(300);
    follower.machine.kill();
    await expectReply(producer, 'LPUSH jobs job', 1);
    await expectReply(producer, 'BRPOP jobs 5', ['jobs', 'job']);
  },
};

/** A job whose key expires at once still reaches the worker that has waited for it. */
export const shortLivedJob: Scenario = {
  async play(stage, { leader, follower }) {
    const producer = await clientAt(stage, leader);
    const worker = await clientAt(stage, follower);
    const pop = worker.send(['BRPOP', 'jobs', '5']);
    await stage.scheduler.sleep(300);
    delay(stage, all, follower, 100);
    const script = "redis.call('LPUSH', 'jobs', 'job') redis.call('PEXPIRE', 'jobs', 10)";
    await producer.demand(['EVAL', script, '0']);
    await stage.scheduler.sleep(20);
    await expectReply(producer, 'EXISTS jobs', 0);
    assert.deepEqual(
      replyOf(await pop),
      ['jobs', 'job'],
      'the job expires before its worker has it',
    );
    await checkMembersAgree(stage);
  },
};

/** A job that was reserved for a restarted node goes to the next worker, and only to that one. */
export const workerReturns: Scenario = {
  async play(stage, { leader, follower }) {
    const producer = await clientAt(stage, leader);
    const next = await clientAt(stage, leader);
    const worker = await clientAt(stage, follower);
    await expectReply(worker, 'LLEN jobs', 0);
    // A node that finds the wait in its own log would end it with an empty batch.
    const heal = cut(stage, all, follower);
    void worker.send(['BRPOP', 'jobs', '20']);
    await stage.scheduler.sleep(300);
    const pop = next.send(['BRPOP', 'jobs', '20']);
    await stage.scheduler.sleep(300);
    follower.machine.kill();
    heal();
    const pushed = expectReply(producer, 'LPUSH jobs job', 1);
    // The node finds no leader before its worker is back, so that pop is in its first batch.
    // That batch must come well before the leader passes the reservation on by itself.
    const mend = delay(stage, all, follower, 30);
    follower.machine.start();
    await Promise.all([pushed, stage.scheduler.sleep(70)]);
    const returned = await clientAt(stage, follower);
    mend();
    await expectReply(returned, 'BRPOP jobs 2', null);
    assert.deepEqual(replyOf(await pop), ['jobs', 'job'], 'the next worker does not get the job');
  },
};

/** A job returns to its queue if its worker has left before the pop is applied. */
export const workerLeaves: Scenario = {
  async play(stage, { leader, follower }) {
    const producer = await clientAt(stage, leader);
    const worker = await clientAt(stage, follower);
    await expectReply(producer, 'LPUSH jobs job', 1);
    delay(stage, all, follower, 200);
    void worker.send(['BRPOP', 'jobs', '20']);
    await stage.scheduler.sleep(70);
    await expectReply(producer, 'LLEN jobs', 0);
    worker.close();
    await expectReply(producer, 'BRPOP jobs 5', ['jobs', 'job']);
  },
};

/** A job returns to its queue if a snapshot skips the entry of its pop. */
export const popInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const producer = await clientAt(stage, cast.leader);
    const worker = await clientAt(stage, cast.follower);
    await expectReply(producer, 'LPUSH jobs job', 1);
    const heal = cut(stage, all, cast.follower);
    const pop = worker.send(['BRPOP', 'jobs', '20']);
    await stage.scheduler.sleep(200);
    await expectReply(producer, 'LLEN jobs', 0);
    await catchUpBySnapshot(stage, cast, heal);
    assert.equal((await pop).outcome.kind, 'unknown');
    await expectReply(producer, 'BRPOP jobs 5', ['jobs', 'job']);
  },
};

/** A job returns to its queue if a wait takes it whose beginning a snapshot has skipped. */
export const waitBeginsInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, { leader, follower, third }) {
    const producer = await clientAt(stage, follower);
    const worker = await clientAt(stage, follower);
    // The node is back within a second, so the leader does not give up its waits.
    const heal = cut(stage, all, follower);
    const pop = worker.send(['BRPOP', 'jobs', '20']);
    await (await clientAt(stage, leader)).demand(['SET', 'filler', 'x'.repeat(100_000)]);
    for (const member of [leader, third]) await checkpoint(member);
    reset(stage, follower, all);
    heal();
    await expectReply(producer, 'LPUSH jobs job', 1);
    assert.equal((await pop).outcome.kind, 'unknown');
    await expectReply(worker, 'BRPOP jobs 5', ['jobs', 'job']);
  },
};

/** A client hears that its wait is over if a snapshot no longer has that wait. */
export const waitEndsInSnapshot: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const worker = await clientAt(stage, cast.follower);
    let hasEnded = false;
    void worker.send(['BRPOP', 'jobs', '0']).then(() => (hasEnded = true));
    await stage.scheduler.sleep(300);
    await catchUpBySnapshot(stage, cast, isolate(stage, cast.follower));
    await stage.scheduler.sleep(1_000);
    assert.ok(hasEnded, 'the client still waits, although no entry can serve it');
  },
};

/** A reader gets what was added while the leader had given up its node. */
export const readerIsGivenUp: Scenario = {
  async play(stage, { leader, follower }) {
    const writer = await clientAt(stage, leader);
    const reader = await clientAt(stage, follower);
    const read = expectReply(reader, 'XREAD BLOCK 10000 STREAMS events $', [
      ['events', [['1-1', ['a', 'b']]]],
    ]);
    await stage.scheduler.sleep(300);
    follower.loop.pause();
    await stage.scheduler.sleep(2_000);
    await expectReply(writer, 'XADD events 1-1 a b', '1-1');
    follower.loop.resume();
    await read;
  },
};

/** A job that is in the log before the time-out goes to the worker, however late the commit is. */
export const jobBeforeTimeOut: Scenario = {
  async play(stage, { leader }) {
    const producer = await clientAt(stage, leader);
    const worker = await clientAt(stage, leader);
    const pop = worker.send(['BRPOP', 'jobs', '1']);
    await stage.scheduler.sleep(800);
    stallDisks(stage, 600);
    await expectReply(producer, 'LPUSH jobs job', 1);
    assert.deepEqual(replyOf(await pop), ['jobs', 'job'], 'the worker does not get the job');
  },
};

/** CLIENT UNBLOCK ends a wait on all members, even after its own client has got an error. */
export const lateUnblock: Scenario = {
  settings: { 'server-request-timeout-ms': 1_000 },
  async play(stage, { leader }) {
    const operator = await clientAt(stage, leader);
    const worker = await clientAt(stage, leader);
    const id = await worker.demand(['CLIENT', 'ID']);
    void worker.send(['BRPOP', 'jobs', '0']);
    await stage.scheduler.sleep(300);
    stallDisks(stage, 2_500);
    assert.equal((await operator.send(['CLIENT', 'UNBLOCK', String(id)])).outcome.kind, 'unknown');
    await checkMembersAgree(stage);
  },
};

/** A worker at a node that is cut off loses its connection, so that it tries another node. */
export const strandedWorker: Scenario = {
  async play(stage, { follower }) {
    const worker = await (await clientAt(stage, follower)).connect();
    void worker.send(['BRPOP', 'jobs', '0']);
    await stage.scheduler.sleep(300);
    isolate(stage, follower);
    await stage.scheduler.sleep(13_000);
    assert.ok(!worker.isOpen, 'the worker stays at a node without a leader');
  },
};
