// Measures three nodes with a network between them: npm run bench -- network.
import { writeFileSync } from 'node:fs';
import { at } from '../../common/lists.ts';
import { buildHelp, buildsOf } from '../common/builds.ts';
import { describeEnvironment, newestRedis, resultsPath } from '../common/environment.ts';
import type { OptionsOf } from '../common/options.ts';
import { grouped, runProgram, say } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { etcdVersion } from './etcd-program.ts';
import { etcdCluster } from './etcd.ts';
import { kiwiCluster } from './kiwi.ts';
import { redisCluster } from './redis.ts';
import { realRoundTripMs } from './relay.ts';
import { clientsOf, runNetworkTrial } from './trial.ts';
import type { Cluster, NetworkResults } from './trial.ts';

const definition = {
  command: 'bench -- network',
  summary:
    'Runs three nodes whose messages pass a delaying relay. Clients are next to their node, and\n' +
    'send one request at a time. The rivals are three nodes of etcd, and a Redis with two replicas\n' +
    `whose clients send WAITAOF. It needs redis-server, and go to build etcd.\n${buildHelp}`,
  numbers: {
    seconds: [10, 0.1, 600, 'length of each load'],
    writers: [0, 0, 1000, 'clients that write at the other follower during each load of reads'],
    warming: [12, 0.1, 600, 'seconds of load before Kiwi is measured; rivals get a quarter'],
  },
  lists: {
    'round-trips': [['1', '4', '60'], 'milliseconds between members'],
    kinds: [['write', 'read'], 'requests'],
    places: [['leader', 'follower'], 'where the clients are'],
    clients: [['1', '50'], 'their number'],
    rivals: [['etcd', 'redis', 'none'], 'rivals', ['etcd', 'redis']],
  },
  texts: {
    kiwi: ['.', 'the build to measure'],
    against: [null, 'other builds to compare with, separated by commas'],
  },
} as const;

type Options = OptionsOf<typeof definition>;
type ClusterOf = (directory: string) => Promise<Cluster>;

await runProgram(definition, async (program) => {
  const { options } = program;
  const entrants = entrantsOf(options);
  const loads = [];
  for (const roundTripMs of options['round-trips'].map(Number)) {
    const realMs = await realRoundTripMs(roundTripMs);
    say(`Set to ${roundTripMs} ms, the relay gives a round trip of ${realMs.toFixed(2)} ms.`);
    loads.push(...loadsOf(options).map((load) => ({ ...load, roundTripMs, realMs })));
  }
  const results = [];
  for (const { name, clusterOf, warmingSeconds } of entrants) {
    say(`Measuring ${name}.`);
    const trial = { loads, seconds: options.seconds, warmingSeconds };
    results.push({ name, figures: await runNetworkTrial(clusterOf, trial, program) });
  }
  say(`\n${render({ loads, results })}`);
  const environment = describeEnvironment();
  const path = `${resultsPath('network', environment)}.json`;
  writeFileSync(path, `${JSON.stringify({ environment, options, loads, results })}\n`);
  say(`Every run is in ${path}.`);
});

function entrantsOf({ kiwi, against, rivals, warming, nodeFlags }: Options) {
  const entrants = buildsOf(kiwi, against).map((build) => ({
    name: build.name,
    clusterOf: (directory: string) => kiwiCluster(directory, build, nodeFlags),
    warmingSeconds: warming,
  }));
  // The rivals compile nothing while they run.
  const add = (name: string, clusterOf: ClusterOf) =>
    entrants.push({ name, clusterOf, warmingSeconds: warming / 4 });
  if (rivals.includes('etcd')) add(`etcd ${etcdVersion}`, etcdCluster);
  if (rivals.includes('redis')) add(`Redis ${newestRedis().version}`, redisCluster);
  return entrants;
}

function loadsOf({ kinds, places, clients, writers }: Options) {
  return kinds.flatMap((kind) =>
    places.flatMap((place) =>
      clients.map((count) => ({ kind, place, clients: Number(count), writers })),
    ),
  );
}

function render({ loads, results }: NetworkResults) {
  const rows = loads.flatMap((load, i) =>
    results.flatMap(({ name, figures }, place) => {
      const own = at(figures, i);
      if (own === null) return [];
      const { rate, p50Ms, p99Ms, microseconds } = own;
      const title = place === 0 ? `${load.roundTripMs} ms, ${clientsOf(load)}` : '';
      const times = [p50Ms, p99Ms].map(
        (ms) => `${ms.toFixed(1)} (${(ms / load.realMs).toFixed(2)})`,
      );
      return [[title, name, grouped(rate), ...times, grouped(microseconds)]];
    }),
  );
  const head = ['', '', 'per second', 'p50, ms (round trips)', 'p99', 'µs each'];
  return renderTable([head, ...rows]);
}
