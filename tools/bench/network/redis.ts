import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { listOf, withClient } from '../common/client.ts';
import { repeating, runCommands } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { Deployment } from '../common/deployment.ts';
import type { Figures } from '../common/recorder.ts';
import { Server } from '../common/server.ts';
import { randomKey, randomValue } from './data.ts';
import type { Cluster } from './trial.ts';

/** Two of three have synced the write. Both commands travel together. */
const commandsOf = repeating(() => [
  frame('SET', randomKey(), randomValue()),
  frame('WAITAOF', '1', '1', '0'),
]);

/** A Redis with two replicas, as a cluster for `runNetworkTrial`. */
export async function redisCluster(directory: string): Promise<Cluster> {
  const [from = 0, ...ports] = await freePorts(4);
  const to = at(ports, 0);
  const servers = ports.map((port, i) => {
    const role =
      i === 0
        ? ['--repl-diskless-sync-max-replicas', '2', '--hz', '500']
        : ['--replicaof', '127.0.0.1', `${from}`];
    return Server.durableRedis(port, join(directory, `${port}`), role);
  });
  return {
    routes: [{ from, to }],
    deployment: new Deployment(servers),
    async start() {
      for (const server of servers) await server.start(['PING']);
      const [, replicas] = await withClient(to, async (client) => {
        await client.set('ready', '1');
        return listOf(await client.call('WAITAOF', 1, 2, 30_000));
      });
      if (Number(replicas) < 2) throw new Error('The replicas of Redis do not follow it.');
    },
    leader: async () => at(servers, 0),
    // Replicas take no writes, and no read of Redis is linearizable.
    serves: ({ kind, place }) => kind === 'write' && place === 'leader',
    async run(load) {
      const figures = await whilePrompting(
        load.port,
        runCommands({ ...load, commandsOf, depth: 2 }),
      );
      return { ...figures, count: figures.count / 2, rate: figures.rate / 2 };
    },
  };
}

/**
 * A replica that WAITAOF asks before its sync reports that sync only with its next acknowledgement,
 * up to a second later. To show Redis at its best, a WAIT that always times out keeps asking.
 */
async function whilePrompting(port: number, running: Promise<Figures>) {
  let isDone = false;
  const wait = repeating(() => [frame('WAIT', '3', '1')]);
  const [figures] = await Promise.all([
    running.finally(() => (isDone = true)),
    runCommands({ port, commandsOf: wait, clients: 1, depth: 1, isOver: () => isDone }),
  ]);
  return figures;
}
