import { freePorts, memberFlags } from '@kiwi/test-cluster';
import { fill, repeating, runCommands } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { Deployment } from '../common/deployment.ts';
import { Server } from '../common/server.ts';
import { keys, randomKey, randomValue } from './data.ts';

const commands = {
  write: repeating(() => [frame('SET', randomKey(), randomValue())]),
  read: repeating(() => [frame('GET', randomKey())]),
};

/** Three nodes of a build, as a cluster for `runNetworkTrial`. */
export async function kiwiCluster(directory, build, flags) {
  const ports = await freePorts(6);
  const routes = [0, 1, 2].map((i) => ({ from: ports[3 + i], to: ports[i] }));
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
      const framesOf = (n) => [frame('SET', keys[n], randomValue())];
      await fill({ port: ports[0], to: keys.length, framesOf });
    },
    leader: () => deployment.leader(),
    serves: () => true,
    run: ({ kind, ...load }) => runCommands({ ...load, commandsOf: commands[kind], depth: 1 }),
  };
}
