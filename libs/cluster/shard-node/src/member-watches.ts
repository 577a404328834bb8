import { nextSharedTimer, pause } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { NodeWorld } from '@kiwi/listener';
import { findCluster } from '@kiwi/membership';
import type { ShardNode } from './shard-node.ts';

/** The interval of `ShardNode.tick`. */
export const tickMs = 100;

/**
 * A node without data asks the others at its start whether it should have some. A machine that has
 * lost its disk has lost the list of machines too, so it asks again when it learns of more.
 */
export async function watchForLostData(
  node: ShardNode,
  logger: Logger,
  world: NodeWorld,
): Promise<Error> {
  for (;;) {
    const { map } = node;
    const { machines } = map;
    try {
      const isDue = machines.length > node.askedMachines.length && !node.hasData;
      if (isDue) await findCluster(node.member.configuration, logger, world);
    } catch (error) {
      if (!node.hasData) return error as Error;
    }
    node.askedMachines = machines;
    await mapAfter(map, node, world);
  }
}

/** Resolves when the member is outdated, and its clients have moved on or had the time for it. */
export async function untilOutdated(node: ShardNode, world: NodeWorld): Promise<null> {
  while (!node.member.isOutdated) await mapAfter(node.map, node, world);
  for (let ms = 0; !node.isIdle && ms < 2 * node.requestTimeoutMs; ms += tickMs)
    await pause(world.clock, tickMs);
  return null;
}

/** Resolves at the shared timer, once the map is another than `known`. */
async function mapAfter(known: ShardNode['map'], node: ShardNode, world: NodeWorld): Promise<void> {
  await node.peers.mapAfter(known);
  await nextSharedTimer(world.clock, tickMs);
}
