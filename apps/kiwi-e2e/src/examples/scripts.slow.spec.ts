import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { ask as askNode, KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import { ExampleProcess } from './example-process.ts';

const jobs = 100;
const rounds = 20;

it('lets Redlock with one address hold every lock alone while the leader is killed', async () => {
  const cluster = await KiwiCluster.start(3);
  const leader = await cluster.leader();
  const followers = await cluster.followers();
  const args = ['report', '100'];
  const holders = followers.map(
    ({ port }) => new ExampleProcess('lock/redlock.mjs', port, { args }),
  );
  try {
    await holders[0]?.printed(/(counted)/);
    await leader.kill();
    expect(await Promise.all(holders.map((one) => one.exited()))).toEqual([0, 0]);
    expect(await askNode(await cluster.leader(), 'GET', 'count:report')).toBe('200');
  } finally {
    await Promise.all(holders.map((one) => one.end()));
    await cluster.destroy();
  }
});

describe('the examples with Lua scripts, on three nodes whose leader is killed', () => {
  let cluster: KiwiCluster;
  const running: ExampleProcess[] = [];

  beforeAll(async () => {
    cluster = await KiwiCluster.start(3);
  });
  afterAll(async () => {
    await Promise.all(running.map((example) => example.end()));
    await cluster.destroy();
  });

  it('complete every BullMQ job, and hold every lock alone', async () => {
    const leader = await cluster.leader();
    const ports = (await cluster.followers()).map(({ port }) => port);
    const [port] = ports;
    if (port === undefined) throw new Error('no follower');
    const workers = ports.map((one) => new ExampleProcess('bullmq/worker.mjs', one));
    const producer = new ExampleProcess('bullmq/produce.mjs', port, { args: [String(jobs)] });
    const args = ['report', String(rounds)];
    const locks = ports.map((one) => new ExampleProcess('lock/lock.mjs', one, { args }));
    running.push(...workers, producer, ...locks);

    await workers[0]?.printed(/sent (email-\d+)/);
    await leader.kill();

    const client = await RespClient.connect({ port });
    const ask = async (...command: string[]): Promise<unknown> =>
      plainReply(await client.command(...command));
    await waitUntil(
      () => `all jobs are done: ${workers.map(({ output }) => output.slice(-300)).join()}`,
      async () => (await ask('HLEN', 'emails:sent')) === jobs,
    );
    expect(await producer.exited()).toBe(0);
    await waitUntil('BullMQ has completed them', async () => {
      return (await ask('ZCARD', 'bull:emails:completed')) === jobs;
    });
    expect(await ask('EXISTS', 'bull:emails:active', 'bull:emails:failed')).toBe(0);
    expect(await Promise.all(locks.map((one) => one.exited()))).toEqual([0, 0]);
    expect(await ask('GET', 'count:report')).toBe(String(2 * rounds));
    await client.close();
  });

  async function example(script: string, ...args: string[]): Promise<ExampleProcess> {
    const started = new ExampleProcess(`lock/${script}`, (await cluster.leader()).port, { args });
    running.push(started);
    return started;
  }

  it('refuse the late write of a holder that has paused', async () => {
    const paused = await example('lock.mjs', 'late', '1', '4000');
    await paused.printed(/(pausing)/);
    paused.signal('SIGSTOP');
    expect(await (await example('lock.mjs', 'late', '3')).exited()).toBe(0);
    paused.signal('SIGCONT');
    await paused.printed(/(refused)/);
    expect(await paused.exited()).toBe(0);
    const client = await RespClient.connect({ port: (await cluster.leader()).port });
    expect(plainReply(await client.command('GET', 'count:late'))).toBe('4');
    await client.close();
  });

  it('elect the next leader with a greater token, after a crash and after a resignation', async () => {
    let leader = await example('leader.mjs', 'first');
    for (const signal of ['SIGKILL', 'SIGINT'] as const) {
      const token = Number(await leader.printed(/leads with the token (\d+)/));
      const next = await example('leader.mjs', signal);
      await next.printed(/(candidate)/);
      await leader.end(signal);
      expect(Number(await next.printed(/leads with the token (\d+)/))).toBeGreaterThan(token);
      leader = next;
    }
  });
});
