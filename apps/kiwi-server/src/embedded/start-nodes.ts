import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { Writable } from 'node:stream';
import type { Configuration } from '@kiwi/cluster-config';
import { memoryDisk, realDisk } from '@kiwi/data-directory';
import { KiwiError, NetworkError, pause, realClock, silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { Partitions } from '@kiwi/listener';
import { createLogger } from '@kiwi/observability';
import { realWorld } from '../assembly/world.ts';
import type { World } from '../assembly/world.ts';
import { checkPlatform } from '../platform.ts';
import { configurationOf, host } from './configuration.ts';
import { EmbeddedNode } from './embedded-node.ts';
import type { CommonOptions } from './types.ts';
import type { Plan } from './options.ts';

export type Nodes = readonly [EmbeddedNode, ...EmbeddedNode[]];

/** Another process may take a free port before the node listens there. */
const attemptsMax = 3;
/** Time for a leader beyond five rounds of elections. */
const patienceMs = 5_000;
const pollMs = 5;

/** Starts all nodes and waits until they serve. After a failure, none of them is left running. */
export async function startNodes(plan: Plan, partitions: Partitions): Promise<Nodes> {
  if (plan.dataDirectory !== undefined) checkPlatform(process.platform);
  for (let attempt = 1; ; attempt++) {
    const nodes = createNodes(plan, plan.ports ?? (await freePorts(host, plan.nodes)), partitions);
    try {
      await Promise.all(nodes.map((node) => node.restart()));
      for (const node of nodes) await waitForReady(nodes, (other) => other === node);
      return nodes;
    } catch (error) {
      await Promise.allSettled(nodes.flatMap((node) => [node.kill(), node.close()]));
      const isTaken = error instanceof KiwiError && error.code === 'KIWI_LISTEN_FAILED';
      if (!isTaken || plan.ports !== null || attempt === attemptsMax) throw error;
    }
  }
}

/** Returns the first wanted node for which a majority confirms a leader. */
export async function waitForReady(
  nodes: Nodes,
  isWanted: (node: EmbeddedNode) => boolean,
): Promise<EmbeddedNode> {
  const waitMs = patienceMs + 5 * nodes[0].configuration.cluster.electionTimeoutMaxMs;
  let reason = 'no node leads, and an election needs a majority of running, connected nodes';
  for (const end = realClock.now() + waitMs; realClock.now() < end;) {
    nodes[0].assertOpen();
    for (const node of nodes.filter(isWanted)) {
      const condition = await node.server?.ready();
      if (condition?.ok === true && isWanted(node)) return node;
      if (condition?.ok === false) reason = `node ${node.endpoint.id}: ${condition.reason}`;
    }
    await pause(realClock, pollMs);
  }
  throw new KiwiError('raft', 'KIWI_NOT_READY', `Kiwi is not ready after ${waitMs} ms: ${reason}.`);
}

function createNodes(plan: Plan, ports: readonly number[], partitions: Partitions): Nodes {
  const real = realWorld();
  const nodes = ports.map((port, i) => {
    const configuration = configurationOf(plan, ports, i + 1);
    const world: World = {
      ...real,
      disk: plan.dataDirectory === undefined ? memoryDisk() : realDisk,
      network: partitions.networkOf(`${host}:${port}`),
      hasNewAddress: plan.ports === null,
      process: { ...real.process, env: {}, argv: [], program: null, isOwn: false },
    };
    return new EmbeddedNode(configuration, nodeLogger(plan.log, configuration), world);
  });
  return nodes as unknown as Nodes;
}

/** Passes each line of a node's log to the function, if there is one. */
function nodeLogger(log: CommonOptions['log'], configuration: Configuration): Logger {
  if (typeof log !== 'function') return silentLogger;
  const destination = new Writable({
    write(text: Buffer, _encoding, done) {
      for (const line of text.toString().trimEnd().split('\n')) log(line);
      done();
    },
  });
  const logger = createLogger({ ...configuration.log, destination });
  const { enabled, nodeId } = configuration.cluster;
  return enabled ? logger.child({ node: nodeId }) : logger;
}

/**
 * Systems give higher ports to outgoing connections, and one of those could take the port of a
 * killed node before it restarts.
 */
const lowest = 12_000;
const highest = 32_000;
const portAttemptsMax = 1_000;

/** Returns different ports on which nobody listens at the moment. */
async function freePorts(host: string, count: number): Promise<readonly number[]> {
  const ports = new Set<number>();
  for (let attempt = 0; attempt < portAttemptsMax; attempt++) {
    const port = randomInt(lowest, highest);
    if (await isFree(host, port)) ports.add(port);
    if (ports.size === count) return [...ports];
  }
  const text = `cannot listen on ${host}: no port from ${lowest} to ${highest} is available`;
  throw new NetworkError('KIWI_LISTEN_FAILED', text);
}

function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}
