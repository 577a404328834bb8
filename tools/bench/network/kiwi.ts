import { freePorts, memberFlags } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { fill, repeating, runCommands } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { Deployment } from '../common/deployment.ts';
import { Server } from '../common/server.ts';
import type { Launch } from '../common/server.ts';
import { keys, randomKey, randomValue } from './data.ts';
import type { Cluster } from './trial.ts';

const commands = {
  write: repeating(() => [frame('SET', randomKey(), randomValue())]),
  read: repeating(() => [frame('GET', randomKey())]),
};

/** Three nodes of a build, as a cluster for `runNetworkTrial`. */
export async function kiwiCluster(
  directory: string,
  build: Launch,
  flags: string[],
): Promise<Cluster> {
  const ports = await freePorts(6);
  const routes = [0, 1, 2].map((i) => ({ from: at(ports, 3 + i), to: at(ports, i) }));
  const servers = routes.map(({ from, to }, i) => {
    const mapped = [`--server-port=${to}`, `--cluster-announce-port=${from}`];
    const all = [...memberFlags(i + 1, ports.slice(3), directory), ...mapped, ...flags];
    return Server.node(to, directory, all, build);
  });
  const deployment = new Deployment(servers);
  return {
    routes,
    deployment,
    async start() {
      await deployment.start();
      const framesOf = (n: number) => [frame('SET', at(keys, n), randomValue())];
      await fill({ port: at(ports, 0), to: keys.length, framesOf });
    },
    leader: () => deployment.leader(),
    serves: () => true,
    run: ({ kind, ...load }) => runCommands({ ...load, commandsOf: commands[kind], depth: 1 }),
  };
}
