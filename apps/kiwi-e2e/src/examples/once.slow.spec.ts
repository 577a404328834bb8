import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runProgram, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { pythonOf } from '../harness/programs.ts';

const folder = fileURLToPath(new URL('../../../../examples/once/', import.meta.url));

let cluster: KiwiCluster;
let balancer: Server;
let connections = 0;

beforeAll(async () => {
  cluster = await KiwiCluster.start(3);
  for (const node of cluster.nodes) {
    await waitUntil('ONCE works', async () => (await ask(node, 'ONCE', 't', 'INCR', 'k')) === 1);
  }
  // Each connection goes to the next node, and breaks in place of the reply to its third deposit.
  balancer = createServer((client) => {
    const node = connect(cluster.node(connections++ % 3).port, '127.0.0.1');
    const end = () => [client, node].forEach((socket) => socket.destroy());
    for (const socket of [client, node]) socket.on('error', end).on('close', end);
    let deposits = 0;
    client.pipe(node);
    node.on('data', (reply: Buffer) => {
      if (reply.toString().startsWith(':') && ++deposits === 3) end();
      else client.write(reply);
    });
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  balancer.close();
  await cluster.destroy();
});

async function expectExactDeposits(program: string, script: string): Promise<void> {
  const env = { KIWI_URL: `redis://127.0.0.1:${(balancer.address() as AddressInfo).port}` };
  const before = connections;
  const { output } = await runProgram(program, [folder + script, script, '6'], { env });
  expect(output).toBe('30\n60\n90\n120\n150\n180\n');
  expect(connections - before).toBeGreaterThan(2);
  expect(await ask(cluster.node(0), 'GET', script)).toBe('180');
}

it('ioredis counts each deposit once', () => expectExactDeposits(process.execPath, 'deposit.mjs'));

needs(it, 'rq')('so does redis-py', () => expectExactDeposits(pythonOf('rq'), 'deposit.py'));
