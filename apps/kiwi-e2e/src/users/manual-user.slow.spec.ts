import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import { ask, KiwiCluster } from '@kiwi/test-cluster';
import { root } from '../docs/repository-files.ts';

it("BullMQ runs its jobs as the manual's user for an application", async () => {
  const manual = await readFile(join(root, 'docs/operating/security.md'), 'utf8');
  const [setUser = ''] = /ACL SETUSER app .*/.exec(manual) ?? [];
  const cluster = await KiwiCluster.start(1);
  const node = cluster.node(0);
  const opened: { close(): Promise<void> }[] = [];
  try {
    expect(await ask(node, ...setUser.split(' '))).toBe('OK');
    const login = { username: 'app', password: 'app-password' };
    const options = { connection: { host: '127.0.0.1', port: node.port, ...login }, prefix: 'app' };
    const queue = new Queue('mail', options);
    const events = new QueueEvents('mail', options);
    const flows = new FlowProducer(options);
    opened.push(new Worker('mail', async ({ name }) => name, options), events, flows, queue);
    await events.waitUntilReady();
    const children = [{ name: 'child', queueName: 'mail' }];
    const jobs = [
      await queue.add('plain', {}),
      await queue.add('delayed', {}, { delay: 10, priority: 2 }),
      (await flows.add({ name: 'parent', queueName: 'mail', children })).job,
    ];
    const results = await Promise.all(jobs.map((job) => job.waitUntilFinished(events)));
    expect(results).toEqual(['plain', 'delayed', 'parent']);
    expect(await ask(node, 'ACL', 'LOG')).toEqual([]);
  } finally {
    await Promise.allSettled(opened.map((one) => one.close()));
    await cluster.destroy();
  }
});
