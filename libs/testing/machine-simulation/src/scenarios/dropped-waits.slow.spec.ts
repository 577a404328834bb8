import { describe, expect, it } from '@jest/globals';
import { replyOf } from '../clients/call.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import {
  castOf,
  clientAt,
  delay,
  delaySyncs,
  all,
  expectReply,
  isolate,
  keyOf,
  longTimeOut,
  neighbourOf,
  withForwarder,
} from './cast.ts';
import type { Cast } from './cast.ts';
import { runScenario } from './run-scenario.ts';
import type { ScenarioOptions } from './run-scenario.ts';

const jobs = keyOf(0);
const stream = `{${jobs}}stream`;
const waits = [
  `BLPOP ${jobs} 0`,
  `BLMOVE ${jobs} {${jobs}}taken LEFT LEFT 400`,
  `XREAD BLOCK 0 STREAMS ${stream} $`,
  `XREADGROUP GROUP g c BLOCK 0 STREAMS ${stream} >`,
  'XREAD BLOCK 0 STREAMS __feed__:f $',
  'SUBSCRIBE news',
];

const places: [string, ScenarioOptions, (cast: Cast) => SimulatedProcess][] = [
  ['leader', {}, ({ leader }) => leader],
  ['follower', {}, ({ follower }) => follower],
  ['process of another shard', { shards: 2 }, ({ follower }) => neighbourOf(follower)],
  ['forwarder', withForwarder, ({ forwarder }) => forwarder],
];

describe.each(places)('at a %s', (_name, layout, pick) => {
  async function prepare(stage: Stage) {
    const cast = await castOf(stage);
    const process = pick(cast);
    const producer = await clientAt(stage, cast.third);
    await expectReply(producer, 'FEED CREATE f', 'OK');
    await expectReply(producer, `XGROUP CREATE ${stream} g $ MKSTREAM`, 'OK');
    const connect = async () => (await clientAt(stage, process)).connect();
    return { process, producer, connect };
  }

  /** Begins all waits. A command behind a wait would get the reply that the wait has not got. */
  async function beginWaits(stage: Stage) {
    const { connect, ...rest } = await prepare(stage);
    const connections = await Promise.all(waits.map(connect));
    const answered: string[] = [];
    for (const [i, wait] of waits.entries()) {
      for (const call of connections[i]?.pipeline([wait.split(' '), ['PING']]) ?? []) {
        void call.then(() => connections[i]?.isOpen === true && answered.push(wait));
      }
    }
    await stage.scheduler.sleep(500);
    answered.length = 0;
    return { ...rest, answered, open: () => waits.filter((_, i) => connections[i]?.isOpen) };
  }

  it('a shutdown closes the connections that wait, without a reply', () =>
    runScenario(layout, async (stage) => {
      const { process, producer, answered, open } = await beginWaits(stage);
      void process.machine.stop();
      await stage.scheduler.sleep(500);
      expect([open(), answered]).toEqual([[], []]);
      await expectReply(producer, `LPUSH ${jobs} job`, 1);
      await expectReply(producer, `BLPOP ${jobs} 0.2`, [jobs, 'job']);
    }));

  it('a shutdown also ends a wait that is still on its way to the log', () =>
    runScenario(layout, async (stage) => {
      const { process, connect } = await prepare(stage);
      const worker = await connect();
      // A node holds its first command back until it knows the users.
      await worker.send(['LLEN', jobs]);
      delay(stage, all, process, 100);
      const pop = worker.send(['BLPOP', jobs, '0']);
      await stage.scheduler.sleep(20);
      void process.machine.stop();
      const { sentMs, endedMs, outcome } = await pop;
      expect([outcome.kind, endedMs - sentMs < 1_500]).toEqual(['refused', true]);
    }));

  it('a shutdown lets a worker finish its job, and gives it no other', () =>
    runScenario(layout, async (stage) => {
      const { process, producer, connect } = await prepare(stage);
      await expectReply(producer, `RPUSH ${jobs} first second`, 2);
      const worker = await connect();
      await worker.send(['BLPOP', jobs, '0']);
      void process.machine.stop();
      await stage.scheduler.sleep(5_000);
      for (const one of [worker, await connect()])
        expect(replyOf(await one.send(['SET', `{${jobs}}done`, '1']))).toBe('OK');
      const next = await worker.send(['BLPOP', jobs, '0']);
      expect([worker.isOpen, next.endedMs - next.sentMs < 200]).toEqual([false, true]);
      await expectReply(producer, `LRANGE ${jobs} 0 -1`, ['second']);
    }));

  it('a shutdown lets a worker acknowledge a job while it waits for the next', () =>
    runScenario(layout, async (stage) => {
      const { process, producer, connect } = await prepare(stage);
      await expectReply(producer, `RPUSH ${jobs} job`, 1);
      const worker = await connect();
      const other = await connect();
      await worker.send(['BLPOP', jobs, '0']);
      void worker.send(['BLPOP', jobs, '0']);
      void process.machine.stop();
      await stage.scheduler.sleep(1_000);
      expect(replyOf(await other.send(['SET', `{${jobs}}done`, '1']))).toBe('OK');
    }));

  it('a shutdown keeps the subscriptions of a worker, and all shards, until its job ends', () =>
    runScenario(layout, async (stage) => {
      const { process, producer, connect } = await prepare(stage);
      await expectReply(producer, `RPUSH ${jobs} job`, 1);
      const worker = await connect();
      const subscriber = await connect();
      await subscriber.send(['SUBSCRIBE', 'control']);
      await worker.send(['BLPOP', jobs, '0']);
      const stopped = process.machine.stop();
      await stage.scheduler.sleep(5_000);
      expect(subscriber.isOpen).toBe(true);
      expect(replyOf(await worker.send(['SET', keyOf(1), '1']))).toBe('OK');
      const { sentMs } = await worker.send(['BLPOP', jobs, '0']);
      await stopped;
      expect(stage.scheduler.now - sentMs).toBeLessThan(1_000);
    }));

  it('a pop with a short time-out of its own gets no error that would end its worker', () =>
    runScenario(layout, async (stage) => {
      const worker = await (await prepare(stage)).connect();
      await worker.send(['LLEN', jobs]);
      delaySyncs(stage, 6_000);
      await worker.send(['BRPOP', jobs, '1']);
      expect(worker.isOpen).toBe(false);
    }));

  it('a partition closes them after the time-out of a request, and costs no element', () =>
    runScenario({ ...layout, settings: longTimeOut }, async (stage) => {
      const { process, producer, answered, open } = await beginWaits(stage);
      await stage.scheduler.sleep(10_000);
      const heal = isolate(stage, process);
      await stage.scheduler.sleep(8_000);
      // A forwarder that has lost its member gives up writes, and subscribers would miss messages.
      const readers = waits.filter((wait) => wait.startsWith('XREAD '));
      expect(open()).toEqual(layout === withForwarder ? readers : waits);
      await expectReply(producer, `LPUSH ${jobs} job`, 1);
      await stage.scheduler.sleep(layout === withForwarder ? 14_000 : 6_000);
      expect([open(), answered]).toEqual([[], []]);
      heal();
      await stage.scheduler.sleep(20_000);
      await expectReply(producer, `LRANGE ${jobs} 0 -1`, ['job']);
      const returned = await clientAt(stage, process);
      await expectReply(returned, `BLPOP {${jobs}}empty 12`, null);
    }));
});

it.each([0, 1])('a subscriber at shard %d of a starting machine stays connected', (shard) =>
  runScenario({ shards: 2 }, async (stage) => {
    const { leader, follower, third } = await castOf(stage);
    const { machine } = follower;
    const processOf = (index: number) =>
      machine.processes.find((one) => one.shard === index) as SimulatedProcess;
    await machine.stop();
    machine.start();
    while (machine.processes.length < 2) await stage.scheduler.sleep(1);
    const slow = processOf(1 - shard);
    slow.loop.pause();
    await stage.scheduler.sleep(1_000);
    const subscriber = await (await clientAt(stage, processOf(shard))).connect();
    const confirmation = subscriber.send(['SUBSCRIBE', 'news'], { patienceMs: 20_000 });
    // This is longer than a request may take.
    await stage.scheduler.sleep(12_000);
    slow.loop.resume();
    expect(replyOf(await confirmation)).toEqual(['subscribe', 'news', 1]);
    for (const { machine: other } of [leader, third]) {
      await untilServing(stage);
      await other.stop();
      other.start();
    }
    expect(subscriber.isOpen).toBe(true);
  }),
);
