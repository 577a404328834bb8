import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import { eventually } from '../../stage/waiting.ts';
import { clientAt, expectReply, isolate, stallDisks } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** The majority lists its clients without a node that is cut off, and that node lists nothing. */
export const listDuringPartition: Scenario = {
  async play(stage, { leader, follower, third }) {
    const operator = await clientAt(stage, follower);
    const stranded = await clientAt(stage, third);
    await expectReply(await clientAt(stage, leader), 'CLIENT SETNAME worker', 'OK');
    isolate(stage, third);
    assert.match(String(await operator.demand(['CLIENT', 'LIST'])), /name=worker/);
    const { outcome } = await stranded.send(['CLIENT', 'LIST']);
    assert.equal(outcome.kind, 'refused', 'the list lacks the clients of the majority');
  },
};

/** The target of a REDIRECT is disconnected when the node that tracks its keys dies. */
export const redirectFromDeadNode: Scenario = {
  async play(stage, { follower, third }) {
    let invalidations = 0;
    let isClosed = false;
    const target = await clientAt(stage, third, {
      protocol: 3,
      isDoomed: true,
      onPush: () => invalidations++,
      onClose: () => (isClosed = true),
    });
    const reader = await clientAt(stage, follower);
    const id = await target.demand(['CLIENT', 'ID']);
    await expectReply(reader, `CLIENT TRACKING ON BCAST REDIRECT ${id}`, 'OK');
    await stage.scheduler.sleep(10_000);
    await expectReply(reader, 'SET key value', 'OK');
    await eventually(stage, () => (invalidations === 1 ? null : 'the invalidation is lost'));
    follower.machine.kill();
    await stage.scheduler.sleep(4_500);
    assert.ok(isClosed, 'the client trusts a cache that nobody invalidates');
  },
};

/** No write of any node takes effect after CLIENT PAUSE has answered. */
export const pauseBehindWrite: Scenario = {
  async play(stage, { follower, third }) {
    const operator = await clientAt(stage, follower);
    const writer = await clientAt(stage, third);
    await expectReply(writer, 'INCR count', 1);
    stallDisks(stage, 500);
    const written = expectReply(writer, 'INCR count', 2);
    await stage.scheduler.sleep(50);
    await expectReply(operator, 'CLIENT PAUSE 60000 WRITE', 'OK');
    await expectReply(operator, 'GET count', '2');
    await written;
  },
};

/** Clients get their own bytes, although buffers are shared and they read late or wait. */
export const ownBytes: Scenario = {
  async play(stage, { leader }) {
    const talk = async (name: string, first: string[]) => {
      const connection = await (await clientAt(stage, leader)).connect();
      const texts = Array.from({ length: 60 }, (_, i) =>
        `${name}${i}.`.repeat(1 + ((i * 131) % 900)),
      );
      const calls = [connection.send(first)];
      connection.stopReading();
      for (const [i, text] of texts.entries()) {
        calls.push(connection.send(['SET', name, text]), connection.send(['GET', name]));
        await stage.scheduler.sleep(i % 4);
        if (i === 40) connection.resumeReading();
      }
      const replies = (await Promise.all(calls)).slice(1).map(replyOf);
      const isRight = texts.every((text, i) => replies[2 * i + 1] === text);
      assert.ok(isRight, `${name} gets wrong bytes`);
    };
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    await Promise.all(names.map((name, i) => talk(name, i < 2 ? ['BLPOP', 'no', '1'] : ['PING'])));
  },
};
