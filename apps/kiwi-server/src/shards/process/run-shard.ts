import { otherAddresses } from '@kiwi/cluster-config';
import { deleteFormerMembers, storedMemberIds } from '@kiwi/data-directory';
import { onSharedTimer } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import {
  Gossip,
  JobBarrier,
  ShardNode,
  tickMs,
  untilOutdated,
  watchForLostData,
} from '@kiwi/shard-node';
import type { StartMessage, SupervisorLink } from '@kiwi/shard-node';
import type { ProcessWorld } from '../../node-process/process-world.ts';
import { runMember } from '../../node-process/run-member.ts';
import type { MemberProcess } from '../../node-process/run-member.ts';

/** The process of one shard, which a `Supervisor` has started. */
export async function runShard(
  start: StartMessage,
  supervisor: SupervisorLink,
  root: Logger,
  world: ProcessWorld,
): Promise<void> {
  const logger = root.child({ shard: start.shard });
  const node = new ShardNode(start, supervisor.tell, logger, world);
  let isFromSupervisor = false;
  node.peers.onMapChanged(
    () => isFromSupervisor || supervisor.tell({ type: 'map', map: node.map }),
  );
  supervisor.onMessage((message, handle) => {
    isFromSupervisor = true;
    if (message.type === 'map') node.peers.merge(message.map);
    isFromSupervisor = false;
    if (message.type === 'started') node.start.ended();
    if (message.type === 'loan') node.routing.loanMessage(message.message, handle);
    if (message.type === 'processEnded') node.routing.processEnded(message.shard);
    if (message.type !== 'ping') return;
    node.hangs = message.hangs;
    supervisor.tell({ type: 'pong', claim: node.memory.exchange(message.claims) });
  });
  const { dataDirectory } = start.configuration;
  node.member.stored = await storedMemberIds(dataDirectory, start.shard, world.disk);
  await runMember(shardProcess(start, node, supervisor, logger, world), logger, world);
}

function shardProcess(
  { shard, configuration }: StartMessage,
  node: ShardNode,
  supervisor: SupervisorLink,
  logger: Logger,
  world: ProcessWorld,
): MemberProcess {
  let failed = node.failed;
  return {
    shard: node,
    nextConfiguration: () => node.member.next(),
    started() {
      onSharedTimer(world.clock, tickMs, () => node.tick());
      void node.users.keepFresh();
      if (shard === 0) {
        const gossip = new Gossip(node.peers, otherAddresses(configuration), logger, world);
        gossip.start(configuration.cluster.joinsAs !== null);
      }
      failed = Promise.race([failed, watchForLostData(node, logger, world)]);
      supervisor.tell({ type: 'listening' });
    },
    loaded: () => supervisor.tell({ type: 'loaded' }),
    async follow() {
      const { dataDirectory } = configuration;
      await deleteFormerMembers(dataDirectory, shard, node.member.id, world.disk, logger);
      const error = await Promise.race([failed, untilOutdated(node, world)]);
      return error === null ? { type: 'outdated' } : { type: 'failed', error };
    },
    jobsOfOthers: () => new JobBarrier(supervisor).pass,
  };
}
