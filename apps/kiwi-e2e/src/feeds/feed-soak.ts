/** Readers of a feed miss and repeat nothing while nodes are killed and writers go on. */
import { KiwiCluster, secretFlag, sleep } from '@kiwi/test-cluster';
import { FeedRun, patienceMs, randomBelow } from './feed-run.ts';

export interface FeedSoakOptions {
  readonly kills: number;
  readonly shards: number;
}

export async function soakFeed({ kills, shards }: FeedSoakOptions, log: (line: string) => void) {
  const cluster = await KiwiCluster.prepared(3, [
    ...(shards > 1 ? [`--shards=${shards}`, secretFlag] : []),
    // Nodes then return from checkpoints, and some get a snapshot.
    '--checkpoint-log-bytes=100000',
    '--checkpoint-trailing-bytes=20000',
  ]);
  const { nodes } = cluster;
  const run = new FeedRun(cluster);
  const { ledger } = run;
  let hasPassed = false;
  try {
    for (const node of nodes) node.launch();
    await Promise.all(nodes.map((node) => node.ready(patienceMs)));
    await run.start();
    await run.working();
    for (let kill = 1; kill <= kills; kill++) {
      const victim = kill === 1 ? await cluster.leader() : cluster.node(randomBelow(nodes.length));
      await victim.kill();
      log(
        `Kill ${kill}: node ${nodes.indexOf(victim) + 1}, after ${ledger.count('acknowledged')} writes`,
      );
      if (kill < kills) {
        await sleep(randomBelow(2000));
        victim.launch();
        await victim.ready(patienceMs);
      }
      await run.working();
    }
    const faults = await run.finish(log);
    hasPassed = Object.values(faults).every((count) => count === 0);
    const [acknowledged, unknown] = [ledger.count('acknowledged'), ledger.count('unknown')];
    const { reconnections } = run;
    return { counts: { kills, shards, acknowledged, unknown, reconnections }, faults };
  } finally {
    run.stop();
    if (hasPassed) await cluster.destroy();
    else log(`The data and the output of the nodes are in ${await cluster.keepFiles()}`);
  }
}
