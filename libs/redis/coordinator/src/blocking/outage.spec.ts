import { afterEach, describe, expect, it } from '@jest/globals';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';
import type { TestClient } from '../testing/test-client.ts';

const requestTimeoutMs = 800;
const waitGraceMs = 200;
/** Housekeeping runs ten times a second. One run notes an arrival, and a later one ends it. */
const toleranceMs = 200;

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

async function start(): Promise<MemoryNode> {
  cluster = await MemoryCluster.start(3, { requestTimeoutMs, waitGraceMs });
  return cluster.follower();
}

/** The reply, and the milliseconds it took. */
async function timed(reply: Promise<string>): Promise<{ reply: string; ms: number }> {
  const startedMs = cluster.clock.now();
  return { reply: await reply, ms: cluster.clock.now() - startedMs };
}

const waiters = (count: number): Promise<void> =>
  cluster.until(() =>
    cluster.nodes.every(({ coordinator }) => coordinator.stateMachine.waiters.size === count),
  );

/** The content of a list after the cluster has recovered and no command waits any more. */
async function listAfterwards(client: TestClient, key: string): Promise<string> {
  cluster.heal();
  await cluster.leader();
  await waiters(0);
  return client.run('LRANGE', key, '0', '-1');
}

const list = (...elements: string[]): string =>
  `*${elements.length}\r\n${elements.map((one) => `$${one.length}\r\n${one}\r\n`).join('')}`;

describe('waiting commands, without a majority', () => {
  it('are answered soon after their time-out if they already waited, and then end their wait', async () => {
    const node = await start();
    const reply = timed(cluster.client(node).block('BLPOP', 'k', '0.3'));
    await waiters(1);
    cluster.cutAllLinks();
    const answer = await reply;
    expect(answer.reply).toMatch(/^-INDETERMINATE /);
    expect(answer.ms).toBeGreaterThanOrEqual(300);
    expect(answer.ms).toBeLessThan(300 + waitGraceMs + toleranceMs);

    cluster.heal();
    await waiters(0);
    const pusher = cluster.client(await cluster.leader());
    expect(await pusher.run('RPUSH', 'k', 'a', 'b')).toBe(':2\r\n');
    expect(await pusher.run('LRANGE', 'k', '0', '-1')).toBe(list('a', 'b'));
  });

  it('end on every member when a CLIENT UNBLOCK that has timed out is applied', async () => {
    const node = await start();
    const blocked = cluster.client(node);
    const unblocker = cluster.client(node);
    const reply = blocked.block('BLPOP', 'k', '0');
    await waiters(1);
    cluster.isolate(node);
    node.coordinator.unblockFor(unblocker, blocked, (ending) => ending.nullArray());
    expect(await unblocker.answers()).toMatch(/^-INDETERMINATE /);

    cluster.heal();
    await cluster.sleep(5000);
    expect(await unblocker.run('RPUSH', 'k', 'a')).toBe(':1\r\n');
    expect(await reply).toBe('*-1\r\n');
    expect(await unblocker.run('LRANGE', 'k', '0', '-1')).toBe(list('a'));
  });

  it('leave an element in its list whose push reaches the log before the end of their wait', async () => {
    const node = await start();
    const pusher = cluster.client(await cluster.leader());
    const reply = cluster.client(node).block('BLPOP', 'k', '0.3');
    await waiters(1);
    cluster.isolate(node);
    expect(await reply).toMatch(/^-INDETERMINATE /);
    await pusher.run('RPUSH', 'k', 'a', 'b');
    expect(await pusher.run('LRANGE', 'k', '0', '-1')).toBe(list('a', 'b'));

    cluster.heal();
    await cluster.sleep(5000);
    expect(await pusher.run('LRANGE', 'k', '0', '-1')).toBe(list('a', 'b'));
  });

  it('are not executed when they arrived without a known leader', async () => {
    const node = await start();
    const client = cluster.client(node);
    await client.run('RPUSH', 'k', 'a');
    cluster.cutAllLinks();
    await cluster.leaderLost();
    const answer = await timed(client.block('BLPOP', 'k', '0.1'));
    expect(answer.reply).toMatch(/^-CLUSTERDOWN .* was not executed/);
    expect(answer.ms).toBeLessThan(100 + waitGraceMs + toleranceMs);
    expect(await listAfterwards(client, 'k')).toBe(list('a'));
  });

  it.each([
    ['BLPOP', ['k', '0.05']],
    ['BRPOP', ['k', '0.05']],
    ['BLMPOP', ['0.05', '1', 'k', 'LEFT', 'COUNT', '2']],
    ['BLMPOP', ['0.05', '1', 'k', 'RIGHT', 'COUNT', '2']],
  ])('that were in flight put back what they take after their reply: %s %j', async (name, args) => {
    const node = await start();
    const client = cluster.client(node);
    await client.run('RPUSH', 'k', 'a', 'b', 'c');
    cluster.cutAllLinks();
    expect(node.coordinator.leader).not.toBeNull();
    expect(await client.block(name, ...args)).toMatch(/^-INDETERMINATE /);
    cluster.heal();
    await cluster.leader();
    // The element was taken, and the next entry put it back.
    const whole = list('a', 'b', 'c');
    while ((await client.run('LRANGE', 'k', '0', '-1')) !== whole) await cluster.sleep(5);
    await cluster.sleep(100);
    expect(await client.run('LRANGE', 'k', '0', '-1')).toBe(whole);
  });

  it('that only read are reported as not executed', async () => {
    const node = await start();
    const reply = timed(cluster.client(node).block('XREAD', 'BLOCK', '100', 'STREAMS', 's', '$'));
    await waiters(1);
    cluster.cutAllLinks();
    const late = timed(cluster.client(node).block('XREAD', 'BLOCK', '100', 'STREAMS', 's', '$'));
    for (const answer of [await reply, await late]) {
      expect(answer.reply).toMatch(/^-CLUSTERDOWN /);
      expect(answer.ms).toBeLessThan(100 + waitGraceMs + toleranceMs);
    }
  });

  it('without a time-out continue when there is a majority again', async () => {
    const node = await start();
    const reply = cluster.client(node).block('BLPOP', 'k', '0');
    await waiters(1);
    cluster.cutAllLinks();
    await cluster.leaderLost();
    await cluster.sleep(requestTimeoutMs / 4);
    cluster.heal();
    await cluster.client(await cluster.leader()).run('RPUSH', 'k', 'a');
    expect(await reply).toBe(list('k', 'a'));
  });

  it('without a time-out fail after that of a request, and take nothing later', async () => {
    const node = await start();
    const reply = cluster.client(node).block('BLPOP', 'k', '0');
    await waiters(1);
    cluster.cutAllLinks();
    await cluster.until(() => node.coordinator.leader === null);
    const answer = await timed(reply);
    expect(answer.reply).toMatch(/^-INDETERMINATE /);
    expect(Math.abs(answer.ms - requestTimeoutMs)).toBeLessThan(toleranceMs);
    cluster.heal();
    const pusher = cluster.client(await cluster.leader());
    await pusher.run('RPUSH', 'k', 'a');
    expect(await listAfterwards(pusher, 'k')).toBe(list('a'));
  });
});

describe('the time-out of a request, without a leader', () => {
  it('counts from its own arrival, even if others have waited longer', async () => {
    const node = await start();
    cluster.cutAllLinks();
    await cluster.leaderLost();
    const replies: Promise<{ reply: string; ms: number }>[] = [];
    for (let i = 0; i < 6; i++) {
      replies.push(timed(cluster.client(node).run('SET', `k${i}`, '1')));
      await cluster.sleep(150);
    }
    for (const { reply, ms } of await Promise.all(replies)) {
      expect(reply).toMatch(/^-CLUSTERDOWN /);
      expect(ms).toBeGreaterThanOrEqual(requestTimeoutMs - 1);
      expect(ms).toBeLessThan(requestTimeoutMs + toleranceMs);
    }
    cluster.heal();
    await cluster.leader();
    const client = cluster.client(node);
    expect(await client.run('EXISTS', ...replies.map((_, i) => `k${i}`))).toBe(':0\r\n');
  });

  it('does not affect later requests, which are executed when there is a leader again', async () => {
    const node = await start();
    cluster.cutAllLinks();
    await cluster.leaderLost();
    const [early, late, same] = [1, 2, 3].map(() => cluster.client(node)) as [
      TestClient,
      TestClient,
      TestClient,
    ];
    const refused = early.run('SET', 'early', '1');
    same.submit('SET', 'same', '1');
    await cluster.sleep(requestTimeoutMs - 300);
    late.submit('GET', 'late');
    late.submit('SET', 'late', '2');
    late.submit('GET', 'late');
    same.submit('GET', 'same');
    same.submit('INCR', 'same');
    expect(await refused).toMatch(/^-CLUSTERDOWN /);
    cluster.heal();
    expect(await late.answers()).toBe('$-1\r\n+OK\r\n$1\r\n2\r\n');
    expect(await same.answers()).toMatch(/^-CLUSTERDOWN [^\r]*\r\n\$-1\r\n:1\r\n$/);
    expect(await early.run('EXISTS', 'early')).toBe(':0\r\n');
  });

  it('ends with the outage for the unsent writes of a client that has left', async () => {
    const node = await start();
    cluster.cutAllLinks();
    await cluster.leaderLost();
    const [closed, ended, waiting] = [1, 2, 3].map(() => cluster.client(node)) as [
      TestClient,
      TestClient,
      TestClient,
    ];
    for (const client of [closed, ended, waiting]) {
      client.submit('GET', 'none');
      client.submit('INCR', 'n');
      client.submit('PING');
    }
    closed.closed = ended.hasEnded = true;
    cluster.heal();
    expect(await waiting.answers()).toBe('$-1\r\n:1\r\n+PING\r\n');
    expect(await ended.answers()).toMatch(/^\$-1\r\n-CLUSTERDOWN .* not executed\r\n\+PING\r\n$/);
    expect(await ended.run('INCR', 'n')).toBe(':2\r\n');
  });

  it('applies to transactions and watched keys, too', async () => {
    const node = await start();
    const client = cluster.client(node);
    await client.watch(1, 'k');
    cluster.cutAllLinks();
    await cluster.leaderLost();
    const answer = await timed(client.exec(1, ['SET', 'k', '1'], ['INCR', 'k']));
    expect(answer.reply).toMatch(/^-CLUSTERDOWN /);
    expect(answer.ms).toBeLessThan(requestTimeoutMs + toleranceMs);
    cluster.heal();
    expect(await client.run('EXISTS', 'k')).toBe(':0\r\n');
    while (
      cluster.nodes.some(({ coordinator }) => coordinator.stateMachine.watches.list().length > 0)
    ) {
      await cluster.sleep(5);
    }
  });
});
