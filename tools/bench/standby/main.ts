// What standbys cost, and how long a switchover and a failover take: npm run bench -- standby.
import { join } from 'node:path';
import { errorCode } from '@kiwi/kernel';
import { ask, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { TwoSites } from '../../../apps/kiwi-e2e/src/standby/two-sites.ts';
import { at } from '../../common/lists.ts';
import { bytesIn } from '../common/directory-size.ts';
import { residentMemory } from '../common/processes.ts';
import { pause, runProgram, say } from '../common/program.ts';
import { runBenchmark } from '../common/redis-benchmark.ts';
import { inTurn, median, quotients } from '../common/statistics.ts';

const definition = {
  command: 'bench -- standby',
  summary:
    'Three voters and three standbys run with a round trip of 60 ms between their sites. For the\n' +
    'throughput, a cluster without standbys takes turns with one whose standbys are dead or stalled.',
  numbers: {
    turns: [24, 0, 1000, 'turns of 100,000 pipelined SETs'],
    keys: [500_000, 1, 100_000_000, 'keys of 100 bytes for the failover'],
  },
} as const;
const load = { command: 'set', depth: 16, clients: 50, valueBytes: 100 };
const mebibytes = (bytes: number) => Math.floor(bytes / 2 ** 20);

await runProgram(definition, async ({ options, cleanup }) => {
  const start = async (standbys?: number) => {
    const sites = new TwoSites();
    cleanup(() => sites.destroy());
    await sites.start(standbys);
    return sites;
  };
  if (options.turns > 0) await measureCost(await start(0), await start(), options.turns);
  const sites = await start();
  await measureSwitchovers(sites);
  await measureFailover(sites, options.keys);
});

async function measureCost(plain: TwoSites, troubled: TwoSites, turns: number) {
  troubled.standbys.forEach((node, i) => node.signal(i === 0 ? 'SIGKILL' : 'SIGSTOP'));
  const clusters = [plain, troubled].map((sites) => ({
    sites,
    rates: new Array<number>(),
  }));
  for (let turn = -2; turn < turns; turn++) {
    for (const { sites, rates } of inTurn(turn + 2, clusters)) {
      const id = (await sites.main[0]?.status())?.leader_id ?? 1;
      const { port, pid } = at(sites.nodes, id - 1);
      const { rate } = await runBenchmark({ ...load, port, requests: 100_000, keys: 100_000 });
      if (turn >= 0) rates.push(rate);
      if (turn !== turns - 1 && turn !== Math.floor(turns / 2)) continue;
      const memory = mebibytes(residentMemory(Number(pid)).now);
      const disk = mebibytes(bytesIn(join(sites.directory, `node-${id}`)));
      const name = sites === plain ? 'without standbys' : 'with a dead and two stalled standbys';
      say(`Turn ${turn + 1}, leader ${name}: ${memory} MiB, ${disk} MiB on disk`);
    }
  }
  const [without = [], beside = []] = clusters.map(({ rates }) => rates);
  const ratios = quotients(beside, without).sort((a, b) => a - b);
  const range = `${ratios[0]?.toFixed(2)} to ${ratios.at(-1)?.toFixed(2)}`;
  say(`Throughput with those standbys against without: ${median(ratios).toFixed(2)} (${range})`);
  await Promise.all([plain.destroy(), troubled.destroy()]);
}

async function measureSwitchovers(sites: TwoSites) {
  for (const voters of ['4,5,6', '1,2,3', '4,5,6', '1,2,3']) {
    const writer = writeAt(at(sites.main, 0), voters);
    await sites.kiwi('switchover', voters);
    await pause(2_000);
    const times = await writer.stop();
    const longest = Math.max(...times.slice(1).map((time, i) => time - (times[i] ?? time)));
    say(`Switchover to ${voters}: the longest pause between two writes is ${longest | 0} ms`);
  }
}

async function measureFailover(sites: TwoSites, keys: number) {
  const first = at(sites.main, 0);
  const fill = ['SET', 'key:__rand_int__', 'x'.repeat(100)];
  await runBenchmark({ ...load, command: fill, port: first.port, requests: keys, keys: 2 ** 30 });
  await ask(first, 'WAIT', '5', '0');
  const endless = { ...load, depth: 1, port: first.port, requests: 2 ** 30, keys: 1_000 };
  // It ends with an error when the site is lost.
  runBenchmark(endless).catch(() => undefined);
  const writer = writeAt(first, 'counter');
  await pause(3_000);
  const killedMs = performance.now();
  await sites.loseMainSite();
  const times = await writer.stop();
  const successor = await sites.failOver();
  const kept = Number(await ask(successor, 'GET', 'counter'));
  const seconds = ((performance.now() - killedMs) / 1000).toFixed(1);
  const lostMs = Math.max(0, killedMs - (times[kept] ?? killedMs)).toFixed(0);
  say(`Failover: ${Math.max(0, times.length - kept)} writes of the last ${lostMs} ms are lost.`);
  say(`One node serves ${await ask(successor, 'DBSIZE')} keys after ${seconds} s.`);
}

/** Increments a key without a pause, and notes when each write is acknowledged. */
function writeAt(node: KiwiProcess, key: string) {
  const times: number[] = [];
  let isOver = false;
  const ended = withClient(node, async (client) => {
    while (!isOver && (await client.command('INCR', key)).type === 'integer')
      times.push(performance.now());
    if (!isOver) throw new Error('A write has failed.');
  }).catch((error) => {
    if (errorCode(error) !== 'RESP_CONNECTION_CLOSED' && errorCode(error) !== 'ECONNRESET')
      throw error;
  });
  return { stop: () => ((isOver = true), ended.then(() => times)) };
}
