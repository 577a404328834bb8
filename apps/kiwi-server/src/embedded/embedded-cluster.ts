import { inspect } from 'node:util';
import { ConfigError } from '@kiwi/kernel';
import { runtimeProblem } from '@kiwi/process-limits/runtime';
import type { KiwiCluster, KiwiNode } from './types.ts';
import { badOption, closedError } from './options.ts';
import type { Plan } from './options.ts';
import type { NodeAction } from './thread/messages.ts';
import { ThreadClient } from './thread/thread-client.ts';

/** Starts nodes in their thread, and returns the controls for their failures. */
export async function embeddedCluster(plan: Plan): Promise<KiwiCluster> {
  const problem = runtimeProblem();
  if (problem !== null) throw new ConfigError('KIWI_PLATFORM_UNSUPPORTED', problem);
  const thread = ThreadClient.shared;
  const { cluster, nodes: started } = await thread.start(plan);
  const nodes = Object.freeze(started.map((node) => Object.freeze({ ...node })));
  let closed: Promise<void> | null = null;

  function find(wanted: KiwiNode | number | undefined): KiwiNode {
    const node = nodes.find((one) => one === wanted || one.id === wanted);
    if (node !== undefined) return node;
    const found = inspect(wanted, { depth: -1 });
    throw badOption(`${found} is not one of cluster.nodes, or an id from 1 to ${nodes.length}.`);
  }
  const control = (action: NodeAction) => async (wanted: KiwiNode | number) => {
    const node = find(wanted).id;
    if (closed !== null) throw closedError();
    await thread.request({ action, cluster, node });
  };

  const { url, host, port } = find(1);
  return {
    url,
    host,
    port,
    nodes,
    async leader() {
      if (closed !== null) throw closedError();
      const [leader] = await thread.request({ action: 'leader', cluster });
      return find(leader?.id);
    },
    kill: control('kill'),
    restart: control('restart'),
    isolate: control('isolate'),
    reconnect: control('reconnect'),
    close: () => (closed ??= thread.close(cluster)),
  };
}
