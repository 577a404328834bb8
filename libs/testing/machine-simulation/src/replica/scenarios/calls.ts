import assert from 'node:assert/strict';
import { eventually, within } from '../../stage/waiting.ts';
import { insist } from '../changes.ts';
import { lastLine } from '../service/journal.ts';
import type { ReplicaScenario } from '../service/service.ts';

const rejects = (call: Promise<unknown>, code: string) =>
  assert.rejects(call, { code: `REPLICA_${code}` });

/** A follower hears nothing until a new leader has got its batch again. */
export const repeatedWrites: ReplicaScenario = {
  async exercise(service) {
    const { history, scheduler } = service;
    const [leader, slow, other] = service.cast;
    slow.quirk = (_, __, append) => slow.loop.sleep(6000).then(append);
    const write = history.submit(slow.replica);
    await scheduler.sleep(500);
    slow.quirk = null;
    leader.crash(false, 3000);
    await write;
    const requestId = history.newMark();
    for (const { replica } of [slow, other]) await history.submit(replica, { requestId });
    await service.check();
  },
};

/** The only member restarts, and its disk begins to fail at each of the first writes in turn. */
export const restartOnFailingDisk: ReplicaScenario = {
  members: 1,
  async exercise(service) {
    const { history, scheduler } = service;
    const [member] = service.cast;
    for (let goodWrites = 0; goodWrites < 10; goodWrites++) {
      await insist(service, member, (replica) => history.submit(replica));
      member.kill();
      let writes = 0;
      const repair = member.disk.intercept(
        ({ kind, path }) => kind === 'write' && path.includes('/log/') && ++writes > goodWrites,
      );
      scheduler.after(1000, repair);
      member.start();
      await insist(service, member, (replica) => history.read(replica));
    }
  },
};

export const abortedCalls: ReplicaScenario = {
  async exercise(service) {
    const { history, scheduler } = service;
    const [leader, { replica }, other] = service.cast;
    const early = new AbortController();
    const before = history.submit(replica);
    const withdrawn = history.submit(replica, { signal: early.signal });
    const after = history.submit(replica);
    early.abort();
    await Promise.all([before, rejects(withdrawn, 'ABORTED'), after]);
    await rejects(history.submit(replica, { signal: early.signal }), 'ABORTED');
    await rejects(replica.leave({ signal: early.signal }), 'ABORTED');

    leader.loop.pause();
    const late = new AbortController();
    const options = { signal: late.signal };
    scheduler.after(100, () => late.abort());
    const outcomes = Promise.all([
      rejects(history.submit(replica, options), 'UNKNOWN_OUTCOME'),
      rejects(replica.read(lastLine, options), 'ABORTED'),
      rejects(replica.watch(lastLine, options).next(), 'ABORTED'),
      rejects(replica.status(options), 'ABORTED'),
      rejects(replica.backup('/backup', options), 'ABORTED'),
      rejects(replica.remove(other.name, options), 'ABORTED'),
    ]);
    await within(service, 101, 'an aborted call', outcomes);
    leader.loop.resume();
    await service.check();
  },
};

/** The removal happens after the caller has given up, and is no failure of the member. */
export const abortedLeave: ReplicaScenario = {
  async exercise(service) {
    const { replica } = service.cast[1];
    const controller = new AbortController();
    const leaving = replica.leave({ signal: controller.signal });
    controller.abort();
    await rejects(leaving, 'UNKNOWN_OUTCOME');
    await replica.closed;
  },
};

export const watches: ReplicaScenario = {
  async exercise(service) {
    const { history, scheduler } = service;
    const [leader, follower] = service.cast;
    const pairs = follower.replica.watch((pages) => Math.floor(lastLine(pages)[0] / 2));
    const next = async () => (await within(service, 2000, 'the watch', pairs.next())).value;
    const writeTwo = () =>
      history.submit(leader.replica).then(() => history.submit(leader.replica));
    assert.equal(await next(), 0);
    assert.equal((await Promise.all([next(), writeTwo()]))[0], 1);
    await writeTwo().then(writeTwo);
    await history.read(follower.replica);
    assert.equal(await next(), 3);

    const local = follower.replica.watch(lastLine, { consistency: 'local' });
    await local.next();
    const closed = rejects(local.next(), 'CLOSED');
    service.isolate(follower);
    await within(service, 21_000, 'a watch that is cut off', rejects(pairs.next(), 'UNAVAILABLE'));
    await scheduler.sleep(100);
    await Promise.all([follower.stop(), within(service, 1, 'a closed watch', closed)]);
  },
};

export const health: ReplicaScenario = {
  async exercise(service) {
    const [leader, slow, lost] = service.cast;
    const statusOf = async ({ name }: { name: string }, { replica } = leader) =>
      (await replica.status()).find(({ id }) => id === name);
    slow.quirk = () => new Promise(() => undefined);
    for (let i = 0; i < 5; i++) await service.history.submit(leader.replica);
    assert(Number((await statusOf(slow, lost))?.lag) >= 5, 'a member hides its lag');
    assert.equal((await statusOf(lost))?.health, 'healthy');
    lost.loop.pause();
    assert.equal((await statusOf(lost))?.health, 'silent');
    lost.kill();
    slow.kill();
    await service.scheduler.sleep(5000);
    const { health, lag } = (await statusOf(lost)) ?? {};
    assert.deepEqual([health, lag], ['unreachable', null]);
    assert.equal((await statusOf(leader))?.health, 'leaderless');
  },
};

export const patientElections: ReplicaScenario = {
  electionTimeoutMs: 8000,
  async exercise(service) {
    const [leader, { replica }] = service.cast;
    leader.loop.pause();
    await service.scheduler.sleep(7000);
    assert.equal(replica.leader, leader.name);
    await eventually(service, () =>
      [null, leader.name].includes(replica.leader) ? 'nobody has taken over' : null,
    );
  },
};

/** Each job awaits its writes without a signal, and catches nothing. */
function interruptedJobs(timeoutMs: number): ReplicaScenario {
  return {
    timeoutMs,
    async exercise(service) {
      const { history, scheduler } = service;
      const [, ...followers] = service.cast;
      for (const { replica, loop } of service.members) {
        replica.whileLeading(async (signal) => {
          while (!signal.aborted) await history.submit(replica).then(() => loop.sleep(100));
        });
      }
      for (const pauseMs of [600, 13_000]) {
        for (const { loop } of followers) loop.pause();
        await scheduler.sleep(pauseMs);
        for (const { loop } of followers) loop.resume();
        const { confirmed } = history;
        await eventually(service, () => (history.confirmed > confirmed + 1 ? null : 'no job runs'));
      }
      const [leader] = service.cast;
      service.isolate(leader);
      await scheduler.sleep(150);
      await leader.stop();
      await scheduler.sleep(1);
    },
  };
}

export const jobOutlastsLead = interruptedJobs(10_000);
export const jobTimesOutWhileLeading = interruptedJobs(300);
