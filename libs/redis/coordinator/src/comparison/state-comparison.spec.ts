import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { areaCount, digestStep, startOf } from '@kiwi/state-machine';
import type { DigestedState, DigestStep, KiwiStateMachine } from '@kiwi/state-machine';
import { peerMessage } from '../messages/catalog.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';
import { VirtualClock } from '../testing/virtual-clock.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

async function start(count: number, digestIntervalMs = 50) {
  cluster = await MemoryCluster.start(count, {}, { digestIntervalMs, diskWriteMs: 1 });
  const leader = await cluster.leader();
  const client = cluster.client(leader);
  await client.run('SET', 'key', 'value');
  await cluster.sleep(100);
  return { leader, follower: await cluster.follower(), client };
}

const dbOf = ({ keyspace }: MemoryNode, index = 0) => keyspace.databases[index] as Database;
const numbers = (count: number): string[] => Array.from({ length: count }, (_, i) => String(i));
const pairs = (count: number): string[] => numbers(count).flatMap((one) => [one, one]);
const slotOf = (key: string): string => `slot ${keySlot(key)}`;

/** What each node says. */
function findings(): string[] {
  return cluster.nodes.map(({ coordinator }) =>
    coordinator.comparison.differences
      .map(({ member, area, isOutvoted }) => `${member}${isOutvoted ? '' : '?'} ${area}`)
      .sort()
      .join(),
  );
}

function rounds(count: number, { coordinator: { comparison } }: MemoryNode): Promise<void> {
  const end = comparison.rounds + count;
  return cluster.until(() => comparison.rounds >= end).then(() => cluster.sleep(5));
}

function roundOf(state: DigestedState): DigestStep[] {
  const steps = [digestStep(state, startOf(0))];
  for (const { next } of steps) if (next.area < areaCount) steps.push(digestStep(state, next));
  return steps;
}

function stateOf({ keyspace, coordinator }: MemoryNode): DigestedState {
  return { keyspace, scripts: null, users: coordinator.stateMachine.users };
}

describe('members that compare their digests', () => {
  it('find nothing while clients write and keys expire', async () => {
    const { follower, client } = await start(3, 10);
    for (let i = 0; i < 300; i++) await client.run('SET', `k${i % 50}`, `${i}`, 'PX', '20');
    expect(findings()).toEqual(['', '', '']);
    expect(follower.coordinator.comparison.comparisons).toBeGreaterThan(30);
  });

  it('outvote no member that has applied another history', async () => {
    const { follower } = await start(3);
    const { lineage } = follower.coordinator.stateMachine as KiwiStateMachine;
    lineage.replaceWith(lineage.list().map((term) => ({ ...term, id: term.id + 1 })));
    dbOf(follower).put('only-here', 'x');
    await rounds(2, await cluster.leader());
    expect(findings()).toEqual(['', '', '']);
  });

  it('write nothing to the log', async () => {
    const { leader } = await start(3);
    const { lastIndex } = leader.raft.status;
    await rounds(5, leader);
    expect(leader.raft.status.lastIndex).toBe(lastIndex);
  });

  it.each(['leader', 'follower'] as const)(
    'name a %s that differs until it agrees',
    async (who) => {
      const node = (await start(3))[who];
      dbOf(node, 15).put('extra', 'x');
      await rounds(2, node);
      expect(findings()).toEqual(Array(3).fill(`${node.id} ${slotOf('extra')}`));
      dbOf(node, 15).delete('extra');
      await rounds(2, node);
      expect(findings()).toEqual(['', '', '']);
    },
  );

  it('name both of two, also while the third is silent', async () => {
    const { leader, follower } = await start(3);
    const third = cluster.nodes.find((node) => node !== leader && node !== follower) as MemoryNode;
    await cluster.crash(third);
    dbOf(follower).put('key', 'other');
    await cluster.sleep(11_000);
    const both = cluster.nodes.map(({ id }) => `${id}? ${slotOf('key')}`).join();
    expect(findings()).toEqual([both, both]);
  });

  it('outvote nobody without a quorum of the voters, and then want no new member', async () => {
    const { leader, follower } = await start(5);
    const others = cluster.nodes.filter((node) => node !== leader && node !== follower);
    for (const { id } of others.slice(1)) cluster.abstaining.add(id);
    dbOf(follower).put('key', 'other');
    await rounds(2, follower);
    expect(findings()).toEqual(Array(5).fill(`${follower.id}? ${slotOf('key')}`));
    expect(leader.coordinator.comparison.objectionToNewMembers).toMatch(/no quorum agrees/);
  });

  it('keep a difference in a large slot while its other pieces agree', async () => {
    const { follower, client } = await start(3);
    await client.run('RPUSH', 'key2', ...numbers(7_000));
    await cluster.sleep(100);
    const list = dbOf(follower).lookupForWrite('key2');
    if (typeof list !== 'object' || list.type !== 'list') throw new Error('no list');
    list.set(3_000, 'x');
    await rounds(2, follower);
    for (let step = 0; step < 10; step++) {
      await cluster.sleep(50);
      expect(findings()).toEqual(Array(3).fill(`${follower.id} ${slotOf('key2')}`));
    }
    list.set(3_000, '3000');
    await rounds(2, follower);
    expect(findings()).toEqual(['', '', '']);
  });

  it('find a byte that differs deep within a long element', async () => {
    const { follower, client } = await start(3);
    const half = 'x'.repeat(1_000_000);
    await client.run('RPUSH', 'list', `${half}a${half}`);
    await rounds(2, follower);
    expect(findings()).toEqual(['', '', '']);
    const list = dbOf(follower).lookupForWrite('list');
    if (typeof list !== 'object' || list.type !== 'list') throw new Error('no list');
    list.set(0, `${half}b${half}`);
    await rounds(2, follower);
    expect(findings()).toEqual(Array(3).fill(`${follower.id} ${slotOf('list')}`));
  });

  it('ignore digests of another version, and messages that make no sense', async () => {
    const { leader, follower } = await start(2);
    const answer = (version: number, node: MemoryNode, from = startOf(0)): void => {
      const step = { digests: [[1, node.id]], next: startOf(2) };
      const message = JSON.stringify({ version, id: 'x', index: 1, from, step });
      const [, receive] = peerMessage.digestAnswer.to((from, answer) =>
        leader.coordinator.comparison.answered(from, answer),
      );
      receive(node.id, Buffer.from(message));
    };
    for (const text of ['', 'null', '{"version":1,"id":"x","index":1,"from":{}}']) {
      for (const kind of [peerMessage.digestQuestion.kind, peerMessage.digestAnswer.kind]) {
        cluster.peers.channel(follower.id).send(leader.id, kind, Buffer.from(text));
      }
    }
    await rounds(1, leader);
    for (const node of cluster.nodes) answer(2, node);
    // Release 0.3 takes shorter steps within a long element.
    for (const node of cluster.nodes) answer(1, node, { ...startOf(0), type: 'set', pass: 63 });
    expect(leader.coordinator.comparison.differences).toEqual([]);
    for (const node of cluster.nodes) answer(1, node);
    expect(leader.coordinator.comparison.differences).toHaveLength(2);
  });

  it('spend at most half of their time on steps that outlast the interval', async () => {
    const clock = new VirtualClock();
    const now = clock.now.bind(clock);
    let workedMs = 0;
    clock.now = () => now() + workedMs;
    cluster = await MemoryCluster.start(3, {}, { digestIntervalMs: 5, clock });
    const { stateMachine } = (await cluster.leader()).coordinator;
    const users = stateMachine.users.all;
    jest.spyOn(stateMachine.users, 'all', 'get').mockImplementation(() => {
      workedMs += 50;
      return users;
    });
    await cluster.sleep(1_000);
    expect(workedMs).toBeGreaterThan(500);
    expect(workedMs).toBeLessThanOrEqual(1_000);
  });

  it('compare nothing with an interval of 0', async () => {
    const { follower } = await start(3, 0);
    dbOf(follower).put('key', 'other');
    await cluster.sleep(2_000);
    expect(findings()).toEqual(['', '', '']);
  });
});

describe('a round of digests', () => {
  const long = 'x'.repeat(600_000);
  const group = ['XGROUP', 'CREATE', 'k', 'g', '0', 'MKSTREAM'];
  const entries = numbers(1_500).map((i) => ['XADD', 'k', `1-${i}`, 'f', 'v']);
  const delivered = [group, ...entries, 'XREADGROUP GROUP g c STREAMS k >'.split(' ')];

  it.each<[string, string[][], string[]]>([
    ['a long string', [['SET', 'k', long]], ['SETRANGE', 'k', '599999', 'y']],
    ['a long element', [['RPUSH', 'k', `${long}a`]], ['LSET', 'k', '0', `${long}b`]],
    ['a list', [['RPUSH', 'k', ...numbers(5_000)]], ['LSET', 'k', '4999', 'x']],
    ['a set', [['SADD', 'k', ...numbers(5_000)]], ['SREM', 'k', '7']],
    ['a sorted set', [['ZADD', 'k', ...pairs(5_000)]], ['ZADD', 'k', '4999.5', '4999']],
    ['a hash', [['HSET', 'k', ...pairs(5_000)]], ['HSET', 'k', '77', 'x']],
    ['deadlines of fields', [['HSET', 'k', ...pairs(5_000)]], 'HEXPIRE k 9 FIELDS 1 7'.split(' ')],
    ['pending entries', delivered, 'XCLAIM k g c 0 1-1499 RETRYCOUNT 5'.split(' ')],
    [
      'a slot with all keys',
      [['MSET', ...pairs(3_000).map((one) => `{k}${one}`)]],
      ['EXPIRE', '{k}2999', '9'],
    ],
  ])('takes several steps for %s, and sees a change there', async (_, commands, change) => {
    const { leader, client } = await start(1, 0);
    for (const args of commands) await client.run(...args);
    const before = roundOf(stateOf(leader));
    expect(before.length).toBeGreaterThan(2);
    expect(roundOf(stateOf(leader))).toEqual(before);
    await client.run(...change);
    expect(roundOf(stateOf(leader))).not.toEqual(before);
  });

  it('covers scripts and users', async () => {
    const state = stateOf((await start(1, 0)).leader);
    const withScript = (source: string) =>
      roundOf({ ...state, scripts: { list: () => [{ source, kind: 'loaded' }] } });
    expect(withScript('return 1')).not.toEqual(withScript('return 2'));
    const before = roundOf(state);
    const { users } = (cluster.nodes[0] as MemoryNode).coordinator.applier;
    users.set(users.changed('default', ['-get'], null));
    expect(roundOf(state)).not.toEqual(before);
  });

  it('ends although a list grows faster than it is read', async () => {
    const { leader, client } = await start(1, 0);
    let cursor = startOf(0);
    for (let step = 0; step < 5 && cursor.area < areaCount; step++) {
      await client.run('RPUSH', 'k', ...numbers(3_000));
      cursor = digestStep(stateOf(leader), cursor).next;
    }
    expect(cursor.area).toBe(areaCount);
  });
});
