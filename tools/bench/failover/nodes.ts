import {
  clusterStatus,
  DetachedServer,
  findLeader,
  freePorts,
  kiwiCommand,
  memberFlags,
  sleep,
} from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { after } from '../common/command-load.ts';
import type { Launch } from '../common/server.ts';

export type Nodes = Awaited<ReturnType<typeof startNodes>>;

/** Three nodes whose logs are read as they are written. Ids start at 1. */
export async function startNodes(directory: string, nodeFlags: string[], build?: Launch) {
  const ports = await freePorts(3);
  const servers = ports.map((port, i) => {
    const flags = [...memberFlags(i + 1, ports, directory), '--log-format=json', ...nodeFlags];
    return new DetachedServer(port, kiwiCommand(flags, build));
  });
  for (const server of servers) server.launch();
  return {
    ports,
    launch: (id: number) => at(servers, id - 1).launch(),
    stop: () => Promise.all(servers.map((server) => server.stop(10_000))),
    onLine(listener: (id: number, line: string) => void) {
      servers.forEach((server, i) => (server.onLine = (line) => listener(i + 1, line)));
    },
    async kill(id: number) {
      const killedAt = performance.now();
      await at(servers, id - 1).kill();
      return { killedAt, goneAt: performance.now() };
    },
    /** Resolves with the leader's id when all nodes have applied what it has committed. */
    async settled() {
      for (const isLate = after(30); !isLate(); await sleep(100)) {
        for (const server of servers) server.requireRunning();
        const leader = await findLeader(ports);
        const all = await Promise.all(ports.map(clusterStatus));
        if (leader === null) continue;
        const { node_id: id, commit_index: committed } = leader;
        if (all.every((one) => one?.leader_id === id && one.last_applied >= committed)) return id;
      }
      const logs = servers.map((server) => server.lastLines());
      throw new Error(`The three nodes did not settle:\n${logs.join('\n\n')}`);
    },
  };
}
