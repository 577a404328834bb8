import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { after } from '../common/command-load.ts';
import { Deployment } from '../common/deployment.ts';
import { pause } from '../common/program.ts';
import { Recorder } from '../common/recorder.ts';
import { Server } from '../common/server.ts';
import { keys, randomKey, randomValue } from './data.ts';
import { isLeader, urlOf, withCalls } from './etcd-client.ts';
import { etcdProgram } from './etcd-program.ts';

const requests = {
  write: (call) => call('Put', randomKey(), randomValue()),
  read: (call) => call('Range', randomKey()),
};

/** Three nodes of etcd with its defaults, as a cluster for `runNetworkTrial`. */
export async function etcdCluster(directory) {
  const ports = await freePorts(9);
  const routes = [0, 1, 2].map((i) => ({ from: ports[3 + i], to: ports[6 + i] }));
  const servers = routes.map(({ from, to }, i) => {
    const flags = [
      `--name=node${i}`,
      `--data-dir=${join(directory, `node${i}`)}`,
      `--listen-client-urls=${urlOf(ports[i])}`,
      `--advertise-client-urls=${urlOf(ports[i])}`,
      `--listen-peer-urls=${urlOf(to)}`,
      `--initial-advertise-peer-urls=${urlOf(from)}`,
      `--initial-cluster=${routes.map((route, n) => `node${n}=${urlOf(route.from)}`).join()}`,
      '--log-level=error',
    ];
    // Excludes settings and proxies that the user may have exported.
    const env = { PATH: process.env.PATH };
    return new Server(ports[i], directory, { program: etcdProgram(), args: flags, env });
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

async function leaderOf(servers) {
  for (const isLate = after(30); !isLate(); await pause(100)) {
    for (const server of servers) if (await isLeader(server.port)) return server;
  }
  throw new Error(`etcd has no leader:\n${servers[0].lastLines()}`);
}

function run({ port, kind, clients, isOver }) {
  return withCalls(port, async (call) => {
    const recorder = new Recorder();
    const runClient = async () => {
      while (!isOver()) {
        const sentAtMs = performance.now();
        await requests[kind](call);
        recorder.record(sentAtMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, runClient));
    return recorder.figures();
  });
}
