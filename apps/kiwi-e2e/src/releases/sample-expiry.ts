// What a release writes for its record while keys expire.
import { deepStrictEqual, ok } from 'node:assert';
import { ask, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';

/**
 * Lets the other members save while a paused follower's client has reserved an element whose key
 * has expired. Only the copy in their checkpoints can then bring the element to the key `arrived`.
 */
export async function saveWithReservation(
  cluster: KiwiCluster,
  save: (nodes: readonly KiwiProcess[]) => Promise<void>,
): Promise<void> {
  const leader = await cluster.leader();
  const [paused, other] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
  await save([paused]);
  const moved = ask(paused, 'BLMOVE', 'brief', 'arrived', 'LEFT', 'RIGHT', '0');
  const isBlocked = async () => /blocked_clients:1/.test(String(await ask(paused, 'INFO')));
  await waitUntil('the client is blocked', isBlocked);
  paused.signal('SIGSTOP');

  const push = 'redis.call("RPUSH", KEYS[1], "job") redis.call("PEXPIRE", KEYS[1], 1)';
  await ask(leader, 'EVAL', push, '1', 'brief');
  await waitUntil('the key has expired', async () => (await ask(leader, 'EXISTS', 'brief')) === 0);
  deepStrictEqual(await ask(leader, 'EXISTS', 'arrived'), 0);
  await save([leader, other]);
  paused.signal('SIGCONT');
  deepStrictEqual(await moved, 'job');
}

const backlog = 30_000;
const setAndCount = `
  for i = 1, tonumber(ARGV[1]) do redis.call("SET", ARGV[1] .. ":" .. i, "", "PX", 3000) end
  redis.call("RPUSH", KEYS[1], redis.call("DBSIZE"))`;

/**
 * Notes in the list `sizes` how many expired keys are left, in one entry after the other. A replay
 * gives the same list only if each entry has the same quota, which depends on its TTLs.
 */
export async function writeDuringBacklog(node: KiwiProcess): Promise<void> {
  const size = async () => Number(await ask(node, 'DBSIZE'));
  await withClient(node, async (client) => {
    const setTtls = (count: number) =>
      client.command('EVAL', setAndCount, '1', 'sizes', String(count));
    await setTtls(backlog);
    await waitUntil('the keys begin to expire', async () => (await size()) < backlog);
    for (const count of [500, 700, 0]) await setTtls(count);
  });
  const last = Number(await ask(node, 'LINDEX', 'sizes', '-1'));
  ok(last > backlog / 10, 'The backlog ended too early. Record with a larger one.');
  await waitUntil('the expired keys are gone', async () => (await size()) < 500);
}
