import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { at, times } from '../../common/lists.ts';
import { after } from '../common/command-load.ts';
import { Deployment } from '../common/deployment.ts';
import { pause } from '../common/program.ts';
import { Recorder } from '../common/recorder.ts';
import { Server } from '../common/server.ts';
import { keys, randomKey, randomValue } from './data.ts';
import { isLeader, urlOf, withCalls } from './etcd-client.ts';
import type { Call } from './etcd-client.ts';
import { etcdProgram } from './etcd-program.ts';
import type { Cluster, Traffic } from './trial.ts';

const requests = {
  write: (call: Call) => call('Put', randomKey(), randomValue()),
  read: (call: Call) => call('Range', randomKey()),
};

/** Three nodes of etcd with its defaults, as a cluster for `runNetworkTrial`. */
export async function etcdCluster(directory: string): Promise<Cluster> {
  const ports = await freePorts(9);
  const routes = [0, 1, 2].map((i) => ({ from: at(ports, 3 + i), to: at(ports, 6 + i) }));
  const servers = routes.map(({ from, to }, i) => {
    const port = at(ports, i);
    const flags = [
      `--name=node${i}`,
      `--data-dir=${join(directory, `node${i}`)}`,
      `--listen-client-urls=${urlOf(port)}`,
      `--advertise-client-urls=${urlOf(port)}`,
      `--listen-peer-urls=${urlOf(to)}`,
      `--initial-advertise-peer-urls=${urlOf(from)}`,
      `--initial-cluster=${routes.map((route, n) => `node${n}=${urlOf(route.from)}`).join()}`,
      '--log-level=error',
    ];
    // Excludes settings and proxies that the user may have exported.
    const env = { PATH: process.env.PATH };
    return new Server(port, directory, { program: etcdProgram(), args: flags, env });
  });
  return {
    routes,
    deployment: new Deployment(servers),
    async start() {
      for (const server of servers) server.launch();
      const { port } = await leaderOf(servers);
      await withCalls(port, (call) =>
        Promise.all(keys.map((key) => call('Put', key, randomValue()))),
      );
    },
    leader: () => leaderOf(servers),
    serves: () => true,
    run,
  };
}

async function leaderOf(servers: Server[]) {
  for (const isLate = after(30); !isLate(); await pause(100)) {
    for (const server of servers) if (await isLeader(server.port)) return server;
  }
  throw new Error(`etcd has no leader:\n${at(servers, 0).lastLines()}`);
}

function run({ port, kind, clients, isOver }: Traffic) {
  return withCalls(port, async (call) => {
    const recorder = new Recorder();
    const runClient = async () => {
      while (!isOver()) {
        const sentAtMs = performance.now();
        await requests[kind](call);
        recorder.record(sentAtMs);
      }
    };
    await Promise.all(times(clients, runClient));
    return recorder.figures();
  });
}
