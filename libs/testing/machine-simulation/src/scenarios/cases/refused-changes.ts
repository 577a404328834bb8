// What must not happen together with a resharding.
import assert from 'node:assert/strict';
import type { ReshardAnswer, ReshardRequest } from '@kiwi/sharding';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { AdminClient } from '../../operator/admin-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { clientAt, expectReply, neighbourOf } from '../cast.ts';
import { growing, interceptCalls, moveUntil, movingCastOf, shrinking } from '../moving-cast.ts';
import type { Scenario } from '../run-scenario.ts';

const nonMemberHost = '10.0.3.1';

async function expectRefusal(stage: Stage, request: ReshardRequest, reason: RegExp): Promise<void> {
  const { address } = stage.cluster.leaderOf(0) as SimulatedProcess;
  const { text } = await new AdminClient(stage).request(
    address,
    'POST',
    '/cluster/reshard',
    request,
  );
  const { state, error } = JSON.parse(text) as ReshardAnswer;
  assert.equal(state, 'refused', `the change is ${state}`);
  assert.match(error?.message ?? '', reason);
}

/** Another program connects and sends a line. Resolves with what has become of it after a while. */
async function greet(stage: Stage, { address }: SimulatedProcess, line: string) {
  const [host = '', port] = address.split(':');
  const network = stage.network.attach(nonMemberHost, new EventLoop(stage.scheduler));
  const socket = network.connect({ host, port: Number(port), tls: null });
  let answer = '';
  socket.on('data', (chunk: Buffer) => (answer += chunk.toString('latin1')));
  socket.on('error', () => undefined).write(line, 'latin1');
  await stage.scheduler.sleep(200);
  return { answer, isOpen: !socket.destroyed };
}

/** No change begins while a machine lacks the log feature. */
export const machineOfEarlierRelease: Scenario = {
  shards: 2,
  async play(stage, { leader, follower }) {
    interceptCalls(leader, 'describe', async (send, { host }) => {
      const answer = (await send()) as { logFeatures: string[] };
      if (host !== follower.machine.host) return answer;
      return { ...answer, logFeatures: answer.logFeatures.filter((one) => one !== 'movingSlots') };
    });
    await expectRefusal(stage, { shards: 1, force: true }, /runs an earlier release/);
  },
};

/** A Redis replica or an export would miss the keys that move. Both begin with SYNC or PSYNC. */
export const replicaBeforeChange: Scenario = {
  ...shrinking,
  async play(stage, { leader }) {
    // A simulated disk has no scratch file for an RDB file, so no replica can really attach.
    interceptCalls(leader, 'listReplicas', () => Promise.resolve([`${nonMemberHost}:6379`]));
    await expectRefusal(stage, { shards: 1, force: true }, /replicas or exports/);
  },
};

/** Each shard takes its own keys from a followed Redis, so no slot may move. */
export const followingBeforeChange: Scenario = {
  ...shrinking,
  async play(stage, { leader }) {
    await expectReply(await clientAt(stage, leader), `REPLICAOF ${nonMemberHost} 6379`, 'OK');
    await expectRefusal(stage, { shards: 1, force: true }, /follows the Redis/);
  },
};

/** A process without data greets with the role of its cluster. */
export const spareProcessWhileFollowing: Scenario = {
  ...growing,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    const operator = await clientAt(stage, source);
    const client = await clientAt(stage, neighbourOf(source));
    for (const [words, role] of [
      [`${nonMemberHost} 6379`, /replica/],
      ['NONE FORCE', /master/],
    ] as const) {
      await expectReply(operator, `REPLICAOF ${words}`, 'OK');
      assert.match(JSON.stringify((await client.send(['HELLO'])).outcome), role);
    }
  },
};

/** Neither of the two begins while slots move. */
export const replicationDuringChange: Scenario = {
  ...shrinking,
  async play(stage) {
    const { target } = await movingCastOf(stage);
    const client = await clientAt(stage, target);
    // The change lasts until the emptied shard has retired.
    await moveUntil(stage, 'ACTIVATE');
    const { answer } = await greet(stage, target, 'PSYNC ? -1\r\n');
    assert.match(answer, /^-NOMASTERLINK .*changing its shards/, 'a replica is not told to wait');
    const { outcome } = await client.send(['REPLICAOF', nonMemberHost, '6379'], {
      expected: /^ERR /,
    });
    assert.match(JSON.stringify(outcome), /shards/, 'the cluster begins to follow');
  },
};

/** A program that uses keys of several slots together would break when the only shard is left. */
export const programMixesSlots: Scenario = {
  ...growing,
  async play(stage) {
    const { source } = await movingCastOf(stage);
    await expectReply(await clientAt(stage, source), 'RPOPLPUSH a b', null);
    await expectRefusal(stage, { shards: 2 }, /RPOPLPUSH/);
  },
};
