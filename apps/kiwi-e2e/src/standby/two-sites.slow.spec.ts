import { afterEach, expect, it } from '@jest/globals';
import { Queue, Worker } from 'bullmq';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { ask, sleep, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { TwoSites } from './two-sites.ts';

let sites: TwoSites;
afterEach(() => sites.destroy());

/** Adds and runs jobs at the first node while the action runs, and checks that each ran once. */
async function withJobs(node: KiwiProcess, action: (moreJobs: () => Promise<unknown>) => unknown) {
  const options = { connection: { host: '127.0.0.1', port: node.port }, prefix: '{jobs}' };
  const added: string[] = [];
  const done: string[] = [];
  const errors: unknown[] = [];
  const queue = new Queue('jobs', options);
  const worker = new Worker('jobs', async ({ name }) => void done.push(name), options);
  for (const one of [queue, worker] as const) (one as Queue).on('error', (it) => errors.push(it));
  let isOver = false;
  const produce = async () => {
    for (; !isOver; await sleep(100)) added.push((await queue.add(`${added.length}`, {})).name);
  };
  const moreJobs = (count = done.length + 5) => waitUntil('more jobs', () => done.length >= count);
  try {
    const acting = waitUntil('the first jobs', () => done.length >= 5)
      .then(() => action(moreJobs))
      .finally(() => (isOver = true));
    await Promise.all([produce(), acting]);
    await waitUntil('all jobs', () => done.length >= added.length);
    expect({ done, errors }).toEqual({ done: added, errors: [] });
  } finally {
    await Promise.all([queue.close(), worker.close(true)]);
  }
}

/** Writes until its connection fails. Notes all attempts, and those that WAIT has confirmed. */
async function writeUntilLost(node: KiwiProcess, all: string[][], confirmed: string[][]) {
  await withClient(node, async (client) => {
    for (;;) {
      const write = ['ONCE', `token-${all.length}`, 'INCR', `counter-${all.length}`];
      all.push(write);
      const [, waited] = await Promise.all([
        client.command(...write),
        client.command('WAIT', '3', '0'),
      ]);
      if (Number(plainReply(waited)) >= 3) confirmed.push(write);
    }
  });
}

it.each([1, 2])(
  'with %i shards, jobs run through a switchover and back, and confirmed writes survive the site',
  async (shards) => {
    sites = new TwoSites(shards);
    await sites.start();
    const [first, standby] = [sites.main[0], sites.standbys[0]] as [KiwiProcess, KiwiProcess];
    await withJobs(first, async (moreJobs) => {
      for (const voters of ['4,5,6', '1,2,3']) {
        await moreJobs();
        expect(await sites.kiwi('switchover', voters)).toContain('The switchover is complete.');
        const hasLeader = async () => voters.includes(String((await first.status()).leader_id));
        await waitUntil(`one of ${voters} leads`, hasLeader);
      }
      await moreJobs();
    });
    await waitUntil('the status shows the lag of a standby', async () =>
      /standby +ready +\d+\.\d s/.test(await sites.kiwi('status')),
    );
    await ask(first, 'SET', 'greeting', 'hello');
    expect(await ask(standby, 'GET', 'greeting')).toBe('hello');

    const all: string[][] = [];
    const confirmed: string[][] = [];
    let writer = 'still writes';
    const writing = writeUntilLost(first, all, confirmed).catch((error) => (writer = `${error}`));
    await waitUntil(
      () => `20 confirmed writes; ${confirmed.length} of ${all.length} are (${writer})`,
      () => confirmed.length >= 20,
    );
    await sites.loseMainSite();
    await writing;
    const successor = await sites.failOver();
    for (const write of confirmed) expect(await ask(successor, 'GET', `${write[3]}`)).toBe('1');
    for (const write of all) {
      await ask(successor, ...write);
      expect(await ask(successor, 'GET', `${write[3]}`)).toBe('1');
    }

    for (const node of sites.main) node.launch();
    await Promise.all(sites.main.map((node) => node.exited()));
    for (const { output } of sites.main) expect(output).toContain('cluster_superseded');
  },
);
