// Clients of a main port whose sockets the first process has lent to another one.
import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { ClientOptions, SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { all, clientAt, cut, delaySyncs, expectReply, keyOf, neighbourOf, reset } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const key = keyOf(0);
const otherKey = keyOf(1);
const oneMachine = { shards: 2, machines: 1 };

function borrowedBy(lender: SimulatedProcess): number {
  return neighbourOf(lender).server?.components.redis.context.sessions.borrowedCount ?? 0;
}

async function keepBusy(client: SimulatedClient): Promise<void> {
  for (let i = 0; i < 40; i++) await expectReply(client, 'EXISTS none', 0);
}

/** The first busy client stays, so this one is lent once it is busy. */
export async function secondClient(
  stage: Stage,
  lender: SimulatedProcess,
  options: ClientOptions = {},
) {
  await keepBusy(await clientAt(stage, lender));
  return clientAt(stage, lender, options);
}

export async function lend(client: SimulatedClient, lender: SimulatedProcess): Promise<void> {
  await keepBusy(client);
  assert.equal(borrowedBy(lender), 1, 'the socket is not lent');
}

/** A socket leaves and returns in the middle of pipelines that arrive in pieces. */
export const movesWithinPipelines: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const client = await secondClient(stage, leader);
    delaySyncs(stage, 5);
    const calls = [];
    const expected = [];
    let loans = 0;
    for (let i = 1; i <= 400; i++) {
      const commands: Command[] = [
        ['INCR', key],
        ['INCR', otherKey],
        ['GET', key],
      ];
      expected.push(i, i, String(i));
      if (i % 100 === 0) {
        commands.splice(3, 0, ['ECHO', 'back']);
        expected.push('back');
      }
      calls.push(client.pipeline(commands));
      await stage.scheduler.sleep(0.4);
      loans += borrowedBy(leader);
    }
    assert.deepEqual((await Promise.all(calls)).flat().map(replyOf), expected, 'other replies');
    assert.ok(loans > 0, 'the socket was never lent');
  },
};

/** A lent client keeps its state, is listed once, and still talks to the process of its port. */
export const lentClientIsTheSame: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const client = await secondClient(stage, leader, { database: 3 });
    const operator = await clientAt(stage, neighbourOf(leader));
    const id = await client.demand(['CLIENT', 'ID']);
    await expectReply(client, `INCR ${key}`, 1);
    await lend(client, leader);
    await expectReply(client, `INCR ${key}`, 2);
    await stage.scheduler.sleep(1_500);
    const lines = String(await operator.demand(['CLIENT', 'LIST'])).split('\n');
    const own = lines.filter((line) => line.startsWith(`id=${String(id)} `));
    assert.equal(own.length, 1, 'CLIENT LIST does not have the client once');
    assert.match(own[0] ?? '', / cmd=incr /);
    const info = String(await client.demand(['INFO', 'server']));
    assert.ok(info.includes(`tcp_port:${leader.machine.port}\r`), 'another process answers INFO');
  },
};

/** After the reply to CLIENT KILL, a lent client runs no command, however slow its borrower is. */
export const lentClientIsKilled: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const client = await secondClient(stage, leader);
    const operator = await clientAt(stage, leader);
    const id = String(await client.demand(['CLIENT', 'ID']));
    await lend(client, leader);
    const { loop } = neighbourOf(leader);
    loop.pause();
    stage.scheduler.after(300, () => loop.resume());
    await expectReply(operator, `CLIENT KILL ID ${id}`, 1);
    assert.equal(borrowedBy(leader), 0, 'the killed client is still served');
  },
};

/** A client does not wait in vain when its borrower has died, and goes on when that stops. */
export const borrowerEnds: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    const client = await secondClient(stage, leader);
    await lend(client, leader);
    neighbourOf(leader).terminate();
    await stage.scheduler.sleep(5_000);
    assert.ok(client.connection !== null, 'a borrower that stops closes the connection');
    await keepBusy(client);
    await lend(client, leader);
    neighbourOf(leader).loop.end();
    await stage.scheduler.sleep(500);
    assert.ok(client.connection === null, 'nobody serves the connection');
  },
};

/** An invalidation that another client redirects to a lent one arrives at once. */
export const invalidationForLentClient: Scenario = {
  ...oneMachine,
  async play(stage, { leader }) {
    let invalidations = 0;
    const onPush = () => void invalidations++;
    const target = await secondClient(stage, leader, { protocol: 3, onPush });
    const reader = await clientAt(stage, leader);
    const id = String(await target.demand(['CLIENT', 'ID']));
    await expectReply(reader, `CLIENT TRACKING ON REDIRECT ${id}`, 'OK');
    await lend(target, leader);
    await expectReply(reader, `GET ${key}`, null);
    await expectReply(target, `SET ${key} 1`, 'OK');
    await stage.scheduler.sleep(500);
    assert.equal(invalidations, 1, 'the cache stays stale');
  },
};

/** A write that has timed out in the borrower does not follow one that the lender runs later. */
export const borrowerHoldsWrite: Scenario = {
  shards: 2,
  settings: { 'server-request-timeout-ms': 2_000 },
  async play(stage) {
    const leader = stage.cluster.leaderOf(1) as SimulatedProcess;
    const lender = stage.cluster.processes.findLast(
      ({ shard, machine }) => shard === 0 && machine !== leader.machine,
    ) as SimulatedProcess;
    const borrower = neighbourOf(lender);
    const client = await secondClient(stage, lender);
    // This opens the link between the two, whose end makes the lender turn to another machine.
    await expectReply(client, `GET ${otherKey}`, null);
    await lend(client, lender);
    const heal = cut(stage, lender, all);
    assert.equal((await client.send(['SET', otherKey, 'held'])).outcome.kind, 'unknown');
    await expectReply(client, 'ECHO back', 'back');
    borrower.loop.pause();
    reset(stage, lender, all);
    heal();
    while ((await client.send(['GET', otherKey])).outcome.kind !== 'reply');
    await expectReply(client, `SET ${otherKey} last`, 'OK');
    borrower.loop.resume();
    await stage.scheduler.sleep(5_000);
    await expectReply(await clientAt(stage, leader), `GET ${otherKey}`, 'last');
  },
};
