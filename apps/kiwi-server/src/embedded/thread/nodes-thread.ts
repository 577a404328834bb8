// The program of the thread in which all embedded nodes run.
import { parentPort, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import { Partitions } from '@kiwi/listener';
import type { EmbeddedNode } from '../embedded-node.ts';
import { startNodes, waitForReady } from '../start-nodes.ts';
import type { Nodes } from '../start-nodes.ts';
import { packError } from './messages.ts';
import type { Report, Request, Result } from './messages.ts';

/** The next test finds the code loaded. After this time, the memory is worth more. */
const spareAfterMs = 5_000;
/** Deno ends a thread that seems to have no work, without giving it a chance to go on. */
const hasBeforeExit = !('deno' in process.versions);

interface Cluster {
  readonly nodes: Nodes;
  readonly partitions: Partitions;
}

const port = parentPort as MessagePort;
const report = (message: Report): void => port.postMessage(message);
const clusters = new Map<number, Cluster>();
let lastId = 0;
let inFlight = 0;
let spareTimer: NodeJS.Timeout | undefined;

// The flags of V8 hold for every thread, and a node reads the limit of its heap from them.
process.execArgv = workerData as string[];

port.on('message', (request: Request) => {
  const { id } = request;
  lastId = id;
  clearTimeout(spareTimer);
  // Only the nodes keep the event loop busy now, so its end shows that they have stopped.
  if (hasBeforeExit) port.unref();
  inFlight++;
  void perform(request)
    .then(
      (result) => report({ kind: 'done', id, result }),
      (error: unknown) => report({ kind: 'failed', id, error: packError(error) }),
    )
    .then(() => {
      if (--inFlight > 0 || hasBeforeExit) return;
      const nodes = [...clusters.values()].flatMap((cluster) => cluster.nodes);
      if (nodes.every(({ server }) => server === null)) reportIdle();
    });
});

process.on('beforeExit', reportIdle);

function reportIdle(): void {
  port.ref();
  report({ kind: 'idle', id: lastId });
  if (clusters.size > 0) return;
  spareTimer = setTimeout(() => report({ kind: 'spare', id: lastId }), spareAfterMs);
}

async function perform(request: Request): Promise<Result> {
  if (request.action === 'start') {
    const { id, plan, logs } = request;
    const log = logs && ((line: string) => report({ kind: 'log', cluster: id, line }));
    const partitions = new Partitions();
    const nodes = await startNodes({ ...plan, log }, partitions);
    clusters.set(id, { nodes, partitions });
    return nodes.map(({ endpoint }) => endpoint);
  }
  const { nodes, partitions } = clusters.get(request.cluster) as Cluster;
  if ('node' in request) {
    const { action } = request;
    const node = nodes[request.node - 1] as EmbeddedNode;
    if (action === 'kill' || action === 'restart') await node[action]();
    else partitions[action](`${node.endpoint.host}:${node.endpoint.port}`);
    return [];
  }
  if (request.action === 'leader') {
    return [(await waitForReady(nodes, ({ server }) => server?.status.role === 'leader')).endpoint];
  }
  clusters.delete(request.cluster);
  const ends = nodes.map((node) => node.close());
  await Promise.allSettled(ends);
  await Promise.all(ends);
  return [];
}
