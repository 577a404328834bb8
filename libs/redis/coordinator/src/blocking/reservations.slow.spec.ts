import { afterEach, describe, expect, it } from '@jest/globals';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import { snapshotOf } from '@kiwi/keyspace/testing';
import { peerMessage } from '../messages/catalog.ts';
import { answerMsMax } from '../lanes/roll-call.ts';
import type { Forwarder } from '../operations/client.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

type Nodes = [leader: MemoryNode, first: MemoryNode, second: MemoryNode];

async function start(): Promise<Nodes> {
  cluster = await MemoryCluster.start(3);
  const leader = await cluster.leader();
  return [leader, ...cluster.nodes.filter((node) => node !== leader)] as Nodes;
}

const run = (node: MemoryNode, line: string) => cluster.client(node).run(...line.split(' '));
const textsOf = (reply: string) => reply.split('\r\n').filter((line) => /^[^*$]/.test(line));
const machinesOf = () => cluster.nodes.map(({ coordinator }) => coordinator.stateMachine);

/** Returns when the command waits on all nodes. */
async function wait(node: MemoryNode, line: string, forwarder: Forwarder | null = null) {
  const count = node.coordinator.stateMachine.waiters.size + 1;
  const client = Object.assign(cluster.client(node), { forwarder });
  const reply = client.block(...line.split(' ')).then(textsOf);
  await cluster.until(() => machinesOf().every(({ waiters }) => waiters.size === count));
  return { client, reply };
}

function dropMessages(from: MemoryNode, ...kinds: readonly number[]): void {
  cluster.peers.drop = (sender, _to, kind) => sender === from.id && kinds.includes(kind);
}

async function expectSameState(): Promise<void> {
  await cluster.until(() => new Set(machinesOf().map((one) => one.appliedIndex)).size === 1);
  const states = cluster.nodes.map(({ keyspace, coordinator: { stateMachine } }) => [
    ...[snapshotOf(keyspace), stateMachine.waiters.list(), stateMachine.taken.stored()],
  ]);
  for (const state of states) expect(state).toEqual(states[0]);
}

/** Each kind of wait, what feeds it, and a read that shows the element untouched. */
const kinds = [
  ['BLPOP q 0', 'RPUSH q job', 'LRANGE q 0 -1'],
  ['BRPOP other q 0', 'RPUSH q job', 'LRANGE q 0 -1'],
  ['BLMPOP 0 1 q LEFT COUNT 5', 'RPUSH q job', 'LRANGE q 0 -1'],
  ['BLMOVE q working LEFT LEFT 0', 'RPUSH q job', 'LRANGE q 0 -1'],
  ['BRPOPLPUSH q working 0', 'RPUSH q job', 'LRANGE q 0 -1'],
  ['BZPOPMIN q 0', 'ZADD q 1 job', 'ZRANGE q 0 -1'],
  ['BZPOPMAX q 0', 'ZADD q 1 job', 'ZRANGE q 0 -1'],
  ['BZMPOP 0 1 q MIN', 'ZADD q 1 job', 'ZRANGE q 0 -1'],
  [
    'XREADGROUP GROUP g c BLOCK 0 STREAMS s >',
    'XADD s * f job',
    'XREADGROUP GROUP g d STREAMS s >',
  ],
  [
    'XREADGROUP GROUP g c BLOCK 0 NOACK STREAMS s >',
    'XADD s * f job',
    'XREADGROUP GROUP g d STREAMS s >',
  ],
] as const;

describe.each(kinds)('%s', (pop, push, read) => {
  async function startWithGroup(): Promise<Nodes> {
    const nodes = await start();
    await run(nodes[0], 'XGROUP CREATE s g $ MKSTREAM');
    return nodes;
  }

  it.each(['leader', 'follower'])('takes nothing after the death of its %s', async (role) => {
    const [leader, first, second] = await startWithGroup();
    const dead = role === 'leader' ? leader : first;
    await wait(dead, pop);
    await cluster.crash(dead);
    await run(second, push);
    expect(textsOf(await run(second, read))).toContain('job');
    await expectSameState();
  });

  it('takes its element within the entry of a push at another node', async () => {
    const [, first, second] = await startWithGroup();
    const { reply } = await wait(first, pop);
    const pusher = cluster.client(second);
    pusher.submit(...push.split(' '));
    expect(textsOf(await pusher.run(...read.split(' ')))).not.toContain('job');
    expect(await reply).toContain('job');
    await expectSameState();
  });

  it('takes its reservation if the answer of its node is lost', async () => {
    const [, first, second] = await startWithGroup();
    const { reply } = await wait(first, pop);
    const later = await wait(second, pop);
    dropMessages(first, peerMessage.presenceAnswer.kind);
    await run(second, push);
    expect(await reply).toContain('job');
    expect(later.client.pending).toBe(1);
    await expectSameState();
  });

  it('leaves its reservation to the next client when its node stays silent', async () => {
    const [, first, second] = await startWithGroup();
    await wait(first, pop);
    const { reply } = await wait(second, pop);
    cluster.isolate(first);
    await run(second, push);
    expect(await reply).toContain('job');
  });
});

describe('a reservation', () => {
  it('holds only as many elements as its command wants', async () => {
    const [leader, first] = await start();
    await wait(first, 'BLMPOP 0 1 q LEFT COUNT 2');
    await cluster.crash(first);
    await run(leader, 'RPUSH q a b c');
    const client = cluster.client(leader);
    expect(textsOf(await client.block(...'BLMPOP 0 1 q LEFT COUNT 9'.split(' ')))).toEqual([
      'q',
      'a',
    ]);
    expect(await client.block('BLPOP', 'q', '0.1')).toBe('*-1\r\n');
    expect(textsOf(await client.block('BLPOP', 'q', '0'))).toEqual(['q', 'b']);
  });

  it('of one consumer group does not hold back another', async () => {
    const [leader, first] = await start();
    for (const group of ['g', 'h']) await run(leader, `XGROUP CREATE s ${group} $ MKSTREAM`);
    await wait(first, 'XREADGROUP GROUP g c BLOCK 0 STREAMS s >');
    const other = await wait(leader, 'XREADGROUP GROUP h c BLOCK 0 STREAMS s >');
    await cluster.crash(first);
    await run(leader, 'XADD s * f job');
    expect(other.client.pending).toBe(0);
  });

  it('outlasts the time-out of its command', async () => {
    const [leader, first] = await start();
    const { reply } = await wait(first, 'BLPOP q 0.3');
    // The node hears nothing until its time-out is on the way.
    cluster.isolate(first);
    await run(leader, 'RPUSH q job');
    await cluster.sleep(400);
    cluster.heal();
    expect(await reply).toEqual(['q', 'job']);
  });

  it('whose element another command has taken lets its command time out', async () => {
    const [leader, first] = await start();
    const { reply } = await wait(first, 'BLPOP q 0.3');
    cluster.isolate(first);
    await run(leader, 'RPUSH q job');
    await run(leader, 'LPOP q');
    await cluster.sleep(400);
    cluster.heal();
    expect(await reply).toEqual([]);
    await expectSameState();
  });
});

describe('the roll call of a batch', () => {
  function countQuestions(): () => number {
    let count = 0;
    cluster.peers.drop = (_from, _to, kind) => {
      if (kind === peerMessage.presenceQuestion.kind) count++;
      return false;
    };
    return () => count;
  }

  it('asks nobody for other keys, for pops, or for the clients of its own node', async () => {
    const [, first, second] = await start();
    await wait(first, 'BLPOP q 0');
    await wait(first, 'XREAD BLOCK 0 STREAMS s $');
    const { reply } = await wait(second, 'BLPOP own 0');
    const questions = countQuestions();
    for (const line of ['SET k v', 'RPUSH other a', 'LPOP q', 'XADD s * f v', 'RPUSH own job'])
      await run(second, line);
    expect(await reply).toEqual(['own', 'job']);
    expect(questions()).toBe(0);
  });

  it('asks the leader once in its term, and serves its clients only while it leads', async () => {
    const [leader, , second] = await start();
    const waits = [];
    for (let i = 0; i < 3; i++) waits.push(await wait(leader, 'BLPOP q 0'));
    const questions = countQuestions();
    for (const { reply } of waits.slice(0, 2)) {
      await run(second, 'RPUSH q job');
      expect(await reply).toEqual(['q', 'job']);
    }
    expect(questions()).toBe(1);
    await cluster.crash(leader);
    await run(second, 'RPUSH q job');
    expect(await run(second, 'LLEN q')).toBe(':1\r\n');
  });

  it('covers transactions, RENAME and the target of a waiting BLMOVE', async () => {
    const [leader, first, second] = await start();
    await wait(leader, 'BLMOVE q next LEFT LEFT 0');
    const { reply } = await wait(first, 'BLPOP next 0');
    const pusher = cluster.client(second);
    void pusher.exec(null, ['RPUSH', 'draft', 'job'], ['RENAME', 'draft', 'q']);
    expect(await pusher.run('EXISTS', 'q', 'next')).toMatch(/\n:0\r\n$/);
    expect(await reply).toEqual(['next', 'job']);
  });

  it('waits for a silent node once, and again after it has answered in time', async () => {
    const [leader, first] = await start();
    await wait(first, 'BLPOP q 0');
    dropMessages(first, peerMessage.presenceAnswer.kind, peerMessage.batch.kind);
    const timedPush = async () => {
      const startedMs = cluster.clock.now();
      await run(leader, 'RPUSH q job');
      return cluster.clock.now() - startedMs;
    };
    expect(await timedPush()).toBeGreaterThanOrEqual(answerMsMax);
    expect(await timedPush()).toBeLessThan(answerMsMax);
    dropMessages(first, peerMessage.batch.kind);
    await timedPush();
    dropMessages(first, peerMessage.presenceAnswer.kind, peerMessage.batch.kind);
    expect(await timedPush()).toBeGreaterThanOrEqual(answerMsMax);
  });

  it('does not count for a batch that the next leader appends', async () => {
    const [leader, , second] = await start();
    await wait(leader, 'BLPOP q 0');
    dropMessages(second, peerMessage.batch.kind);
    const pushed = run(second, 'RPUSH q job');
    await cluster.sleep(10);
    await cluster.crash(leader);
    cluster.heal();
    await pushed;
    expect(await run(second, 'LLEN q')).toBe(':1\r\n');
  });

  it('does not count for a batch that reaches the leader late', async () => {
    const [, first, second] = await start();
    await wait(first, 'BLPOP q 0');
    dropMessages(second, peerMessage.batch.kind);
    const pushed = run(second, 'RPUSH q job');
    // The batch is sent again after two seconds, before the leader gives up the dead node.
    await cluster.sleep(1_900);
    await cluster.crash(first);
    cluster.heal();
    await pushed;
    expect(await run(second, 'LLEN q')).toBe(':1\r\n');
  });
});

describe('a forwarded wait', () => {
  function forwarder(isAlive: boolean): Forwarder {
    const answer = (done: () => void) => void (isAlive && cluster.clock.schedule(1, done));
    return {
      id: 7,
      popName: 'pop',
      probe: answer,
      whenDelivered: answer,
      dismiss: () => undefined,
    };
  }

  it.each([0, 1])('is served when its forwarder answers, for a push at node %i', async (at) => {
    const nodes = await start();
    const { reply } = await wait(nodes[1], 'BLPOP q 0', forwarder(true));
    const pusher = cluster.client(nodes[at] as MemoryNode);
    pusher.submit('RPUSH', 'q', 'job');
    expect(await pusher.run('LLEN', 'q')).toBe(':1\r\n:0\r\n');
    expect(await reply).toEqual(['q', 'job']);
    await cluster.until(() => machinesOf().every(({ taken }) => taken.size === 0));
  });

  it('takes nothing while its forwarder is silent, also when it is submitted again', async () => {
    const [, first] = await start();
    await wait(first, 'BLPOP q 0', forwarder(false));
    await run(first, 'RPUSH q job');
    for (const { waits } of machinesOf() as KiwiStateMachine[]) waits.giveUp(first.coordinator);
    await cluster.sleep(500);
    expect(await run(first, 'LLEN q')).toBe(':1\r\n');
    await expectSameState();
  });

  it('returns its element once when its forwarder reports the reply as lost', async () => {
    const [leader, first] = await start();
    await run(leader, 'RPUSH q a b');
    const client = Object.assign(cluster.client(first), { forwarder: forwarder(false) });
    await client.block('BLPOP', 'q', '0');
    await cluster.crash(first);
    const asker = cluster.client(leader);
    for (let i = 0; i < 2; i++) leader.coordinator.handOvers.putBackFor(asker, 'pop');
    expect(textsOf(await asker.run('LRANGE', 'q', '0', '-1'))).toEqual(['+OK', '+OK', 'a', 'b']);
  });
});

describe('what a pop takes for a client that is gone', () => {
  it.each([
    'BLPOP none k 0',
    'BRPOP k 0',
    'BLMPOP 0 2 none k LEFT COUNT 2',
    'BLMPOP 0 1 k right COUNT 5',
    'BZPOPMIN z 0',
    'BZPOPMAX z 0',
    'BZMPOP 0 1 z MIN COUNT 2',
  ])('returns to its place: %s', async (line) => {
    const [leader, first] = await start();
    await run(leader, 'RPUSH k a b c');
    await run(leader, 'ZADD z 0.1 a 2 b -inf c');
    const before = snapshotOf(leader.keyspace);
    const client = cluster.client(first);
    client.closed = true;
    await client.block(...line.split(' '));
    expect(snapshotOf(first.keyspace)).not.toEqual(before);
    await cluster.until(() => first.coordinator.stateMachine.taken.size === 0);
    expect(snapshotOf(first.keyspace)).toEqual(before);
    await expectSameState();
  });
});
