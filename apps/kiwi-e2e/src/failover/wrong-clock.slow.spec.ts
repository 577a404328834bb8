import { afterAll, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runKiwi, waitUntil } from '@kiwi/test-cluster';
import { clockAt } from '../releases/record-clock.ts';

let cluster: KiwiCluster;
afterAll(() => cluster.destroy());

it('a leader whose clock is an hour ahead deletes no key while a member is down', async () => {
  cluster = await KiwiCluster.start(3);
  const first = cluster.node(0);
  expect(await ask(first, 'SET', 'session', 'x', 'EX', '600')).toBe('OK');
  await Promise.all([cluster.node(2).kill(), first.kill()]);
  first.variables = clockAt(new Date(Date.now() + 3_600_000).toISOString());
  await first.start();
  await waitUntil('member 1 leads', async () => {
    if ((await cluster.leader()) === first) return true;
    await runKiwi('transfer', '1', `--address=127.0.0.1:${first.port}`);
    return false;
  });
  expect(await ask(first, 'SET', 'other', 'x')).toBe('OK');
  expect(await ask(first, 'TTL', 'session')).toBeGreaterThan(480);
  const readiness = await fetch(`http://127.0.0.1:${first.port}/readyz`);
  expect(await readiness.text()).toContain('s ahead of the other members');
});
