import { expect, it } from '@jest/globals';
import { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import { MemoryNetwork } from '@kiwi/raft-core';
import { noPeers } from '@kiwi/replica';
import { ClockNode } from './clock-node.ts';
import { ReplicaCall } from './replica-client.ts';

const yearMs = 365 * 86_400_000;

it('A node whose clock was a year ahead in its last run expires keys in time', async () => {
  const clock = new ManualClock();
  const node = new ClockNode({
    id: '1',
    members: [{ id: '1', address: '', role: 'voter' }],
    network: new MemoryNetwork(clock),
    peers: () => noPeers,
    clock,
    random: new SeededRandom(1),
  });
  const during = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    const result = work.finally(() => (isDone = true));
    await clock.until(() => isDone, 10_000);
    return result;
  };
  const run = (...args: string[]): Promise<string> => {
    if (node.run === null) throw new Error('the node is down');
    return during(ReplicaCall.run(node.run.replica, args));
  };

  node.skewMs = yearMs;
  await during(node.start());
  await run('SET', 'a', '1');
  await during(node.crash());

  node.skewMs = 0;
  await during(node.start());
  expect(await run('SET', 't', '1', 'EX', '2')).toBe('+OK\r\n');
  await clock.advance(1_900);
  expect(await run('GET', 't')).toBe('$1\r\n1\r\n');
  await clock.advance(100);
  expect(await run('GET', 't')).toBe('$-1\r\n');
  expect(await run('GET', 'a')).toBe('$1\r\n1\r\n');
  await during(node.crash());
});
