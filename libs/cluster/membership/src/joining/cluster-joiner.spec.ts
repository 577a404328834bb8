import { describe, expect, it } from '@jest/globals';
import { ClusterError } from '@kiwi/admin-api';
import { silentLogger } from '@kiwi/kernel';
import { ManualClock, promisesSettled } from '@kiwi/kernel/testing';
import type { Member, Membership } from '@kiwi/raft-core';
import { ClusterJoiner } from './cluster-joiner.ts';

const self = { id: 2, host: 'two', port: 1, address: 'two:1' };
const first: Member = { id: '1', address: 'one:1', role: 'voter' };
const learner: Member = { id: '2', address: 'two:1', role: 'learner' };
const lost = new ClusterError('indeterminate', 'leadership was lost');

function statusOf(members: Member[], isMembershipPending = false, removed: string[] = []) {
  const membership: Membership = { members, outgoing: [], removed };
  return { membership, isMembershipPending };
}

const common = { self, logger: silentLogger, discover: async (seeds: readonly string[]) => seeds };

async function identify(address: string) {
  if (address === 'silent:1') await new Promise(() => undefined);
  if (address === 'dead:1') throw new Error('nobody answers');
  return { members: address === 'two:1' ? [] : [first] };
}

/** Starts a joiner whose requests fail with these errors, and then succeed. */
function started(status: ReturnType<typeof statusOf>, ...errors: ClusterError[]) {
  const clock = new ManualClock();
  const raft = { status };
  let requests = 0;
  const ask = () => {
    const error = errors[requests++];
    return error === undefined ? Promise.resolve(null) : Promise.reject(error);
  };
  const joiner = new ClusterJoiner({ ...common, raft, remote: { ask, identify }, clock });
  joiner.start(['one:1']);
  const requestsInAll = async (): Promise<number> => {
    for (let i = 0; i < 5; i++) {
      await promisesSettled();
      await clock.advance(10_000);
    }
    return requests;
  };
  return { joiner, raft, requestsInAll };
}

describe('a joining node whose request had no answer', () => {
  it.each([
    ['its addition is not committed', statusOf([first, learner], true), 2],
    ['its log ends before its addition', statusOf([first]), 2],
    ['its addition is committed', statusOf([first, learner]), 1],
    ['it is being promoted', statusOf([first, { ...learner, role: 'voter' }], true), 1],
    ['it was removed', statusOf([first], false, ['2']), 1],
  ])('asks again only if it must: %s', async (_, status, requests) => {
    const { raft, requestsInAll } = started(statusOf([]), lost);
    raft.status = status;
    expect(await requestsInAll()).toBe(requests);
  });

  it('asks again after a restart', async () => {
    expect(await started(statusOf([first, learner], true)).requestsInAll()).toBe(1);
  });

  it('does not take its own addition for a refusal', async () => {
    const listed = new ClusterError('already_member', 'node 2 is a member already');
    const [own, twin] = [statusOf([first]), statusOf([])].map((one) => started(one, listed));
    await promisesSettled();
    expect([own?.joiner.refusal, twin?.joiner.refusal]).toEqual([null, listed.message]);
  });
});

describe('a joining node with several addresses', () => {
  async function askedAmong(...seeds: string[]): Promise<string[]> {
    const asked: string[] = [];
    const ask = async (address: string) => {
      asked.push(address);
      if (address === 'isolated:1') throw lost;
      return null;
    };
    const clock = new ManualClock();
    const raft = { status: statusOf([]) };
    await new ClusterJoiner({ ...common, raft, remote: { ask, identify }, clock }).join(seeds);
    return asked;
  }

  it('asks only members, until one adds it, and waits for nobody else', async () => {
    const asked = await askedAmong('silent:1', 'dead:1', 'two:1', 'isolated:1', 'one:1', 'three:1');
    expect(asked).toEqual(['isolated:1', 'one:1']);
  });

  it('reports the answer of a member rather than the silence of others', async () => {
    await expect(askedAmong('isolated:1', 'dead:1')).rejects.toBe(lost);
  });

  it('says what it has found if that is no member', async () => {
    await expect(askedAmong('dead:1', 'two:1')).rejects.toThrow(
      'nobody answers; the node at two:1 is in no cluster',
    );
  });
});
