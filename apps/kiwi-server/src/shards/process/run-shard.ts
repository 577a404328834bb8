import { otherAddresses } from '@kiwi/cluster-config';
import { memberDirectory, storedMemberIds } from '@kiwi/data-directory';
import { nextSharedTimer, onSharedTimer, pause } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { assertNoDataLost } from '@kiwi/membership';
import { Gossip, ShardNode } from '@kiwi/shard-node';
import type { ProcessMessage, StartMessage, SupervisorMessage } from '@kiwi/shard-node';
import { KiwiServer } from '../../assembly/kiwi-server.ts';
import type { World } from '../../assembly/world.ts';
import type { ProcessWorld } from '../../node-process/process-world.ts';
import { stopServer } from '../../node-process/run-node.ts';

const tickMs = 100;

/** The channel between the process of a shard and its supervisor. */
export interface SupervisorLink {
  readonly tell: (message: ProcessMessage) => void;
  readonly onMessage: (listener: (message: SupervisorMessage) => void) => void;
}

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
  if (shard === 0) new Gossip(node.peers, otherAddresses(configuration), logger, world).start();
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
    await deleteFormerMembers(start, node.member.id, logger, world);
    void server.shutdown.then(() => supervisor.tell({ type: 'shutdown' }));
    // The supervisor starts the process again, which completes a repair.
    const repaired = server.repaired.then(() => 'repair');
    const reason = await Promise.race([
      signal,
      server.failed,
      failed,
      repaired,
      removal(node, world),
    ]);
    if (reason !== null) return stopServer(server, reason, world);
  }
}

/**
 * A node without data asks the others at its start whether it should have some. A machine that has
 * lost its disk has lost the list of machines too, so it asks again when it learns of more.
 */
async function watchForLostData(node: ShardNode, logger: Logger, world: World): Promise<Error> {
  for (;;) {
    const { map } = node;
    const { machines } = map;
    try {
      const isDue = machines.length > node.askedMachines.length && !node.hasData;
      if (isDue) await assertNoDataLost(node.member.configuration, logger, world);
    } catch (error) {
      if (!node.hasData) return error as Error;
    }
    node.askedMachines = machines;
    await mapAfter(map, node, world);
  }
}

/** Resolves when the member is outdated, and its clients have moved on or had the time for it. */
async function removal(node: ShardNode, world: World): Promise<null> {
  while (!node.member.isOutdated) await mapAfter(node.map, node, world);
  for (let ms = 0; !node.isIdle && ms < 2 * node.requestTimeoutMs; ms += tickMs)
    await pause(world.clock, tickMs);
  return null;
}

/** Resolves at the shared timer, once the map is another than `known`. */
async function mapAfter(known: ShardNode['map'], node: ShardNode, world: World): Promise<void> {
  await node.peers.mapAfter(known);
  await nextSharedTimer(world.clock, tickMs);
}

async function deleteFormerMembers(
  { configuration, shard }: StartMessage,
  present: number,
  logger: Logger,
  world: World,
): Promise<void> {
  const { dataDirectory } = configuration;
  const ids = await storedMemberIds(dataDirectory, shard, world.disk);
  for (const member of ids.filter((id) => id < present)) {
    await world.disk.removeAll(memberDirectory(dataDirectory, shard, member));
    if (member > 0) logger.info('shard_data_deleted', { member });
  }
}
