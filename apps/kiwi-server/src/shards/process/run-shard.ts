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
import { KiwiServer } from '../../assembly/kiwi-server.ts';
import type { ProcessWorld } from '../../node-process/process-world.ts';
import { stopServer } from '../../node-process/run-node.ts';

/** The process of one shard, which a `Supervisor` has started. */
export function runShard(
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
  supervisor.onMessage((message) => {
    isFromSupervisor = true;
    if (message.type === 'map') node.peers.merge(message.map);
    isFromSupervisor = false;
    if (message.type === 'started') node.start.ended();
    if (message.type !== 'ping') return;
    node.hangs = message.hangs;
    supervisor.tell({ type: 'pong', claim: node.memory.exchange(message.claims) });
  });
  return serve(start, node, supervisor, logger, world);
}

/** Serves until a signal arrives or the node fails. An outdated member makes room for a new one. */
async function serve(
  start: StartMessage,
  node: ShardNode,
  supervisor: SupervisorLink,
  logger: Logger,
  world: ProcessWorld,
): Promise<void> {
  const { shard, configuration } = start;
  const signal = world.stopSignal;
  const loading = world.watchLoading();
  node.member.stored = await storedMemberIds(configuration.dataDirectory, shard, world.disk);
  const starting = KiwiServer.start(node.member.next(), logger, world, node);
  const first = await Promise.race([signal, loading.exceeded, starting]);
  if (typeof first === 'string') return logger.info('start_cancelled', { reason: first });
  void first.loaded.then(() => loading.stop());
  onSharedTimer(world.clock, tickMs, () => node.tick());
  void node.users.keepFresh();
  const gossip = () => new Gossip(node.peers, otherAddresses(configuration), logger, world);
  if (shard === 0) gossip().start(configuration.cluster.joinsAs !== null);
  const failed = Promise.race([
    loading.exceeded,
    node.failed,
    watchForLostData(node, logger, world),
  ]);
  supervisor.tell({ type: 'listening' });
  void Promise.race([signal, first.failed, failed, first.loaded]).then((end) => {
    if (end === undefined) supervisor.tell({ type: 'loaded' });
  });
  for (let server = first; ; server = await server.replaceBy(node.member.next())) {
    world.onServing(server);
    await deleteFormerMembers(
      configuration.dataDirectory,
      shard,
      node.member.id,
      world.disk,
      logger,
    );
    const endOfMachine = Promise.race([server.shutdown, server.components.successor.superseded]);
    void endOfMachine.then(() => supervisor.tell({ type: 'shutdown' }));
    // The supervisor starts the process again, which completes a repair.
    const repaired = server.repaired.then(() => 'repair');
    const reason = await Promise.race([
      signal,
      server.failed,
      failed,
      repaired,
      untilOutdated(node, world),
    ]);
    if (reason !== null) return stopServer(server, reason, world, new JobBarrier(supervisor).pass);
  }
}
