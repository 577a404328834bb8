import { resolve } from 'node:path';
import { randomUuid, silentLogger } from '@kiwi/kernel';
import type { SegmentLogStorage } from '@kiwi/log-storage';
import { foundCluster as foundLog } from '@kiwi/raft-core';
import type { DirectoryId, NewMember } from '@kiwi/raft-core';
import { demand, ReplicaError } from '../errors.ts';
import { checkMember } from '../options.ts';
import type { MemberOptions } from '../options.ts';
import { worldOf } from '../world.ts';
import { memberIdOf, newNodeId } from './node-id.ts';

export interface Identity {
  readonly nodeId: string;
  readonly clusterId: string;
}

export function folderOf(
  { directory }: MemberOptions,
  name: 'log' | 'snapshots' | 'state' | 'restoring' | 'discarding',
): string {
  return resolve(directory, name);
}

/**
 * Makes an unused directory the first member of a new cluster. Call it once in the life of a
 * cluster, never at each start: after the loss of a disk, that would begin a second cluster.
 */
export async function foundCluster(options: MemberOptions): Promise<void> {
  checkMember(options);
  await foundDirectory(options, 'only open it', async (log, founder) => {
    await log.close();
    await foundLog(log, [founder]);
  });
}

/**
 * Gives an unused directory a new cluster id. That comes last, so an unfinished one cannot start.
 *
 * @param found receives the open log, which locks the directory, and leaves it founded and closed
 */
export async function foundDirectory(
  options: MemberOptions,
  adviceIfUsed: string,
  found: (log: SegmentLogStorage, founder: NewMember) => Promise<void>,
): Promise<void> {
  const seeds = 'join' in options ? [options.join ?? []].flat() : [];
  demand(seeds.length === 0, 'a member either founds a cluster or joins one');
  const world = worldOf(options);
  const log = world.newLog(folderOf(options, 'log'), silentLogger);
  let isFounded = false;
  await claimDirectory(options, log, async (nodeId) => {
    await found(log, { id: nodeId, address: options.address });
    await log.open();
    isFounded = true;
    return { nodeId, clusterId: randomUuid(world.random) };
  });
  if (!isFounded) throw directoryError(options, `is in a cluster already; ${adviceIfUsed}`);
}

/**
 * Returns whose directory this is, and leaves its log closed.
 *
 * @param enter brings a directory without a cluster into one, and returns its identity there
 */
export async function claimDirectory(
  options: MemberOptions,
  log: SegmentLogStorage,
  enter: (nodeId: string) => Promise<Identity>,
): Promise<{ identity: Identity; directoryId: DirectoryId }> {
  const { random, files } = worldOf(options);
  const { lastIndex } = await log.open();
  try {
    const { nodeId = newNodeId(options.id, random), clusterId } = log.identity.owner ?? {};
    assertOwner(options, nodeId);
    const claimed = async (identity: Identity) => {
      await log.identity.claim(identity);
      const directoryId = await log.identity.directoryId(identity.nodeId, random.next);
      return { identity, directoryId };
    };
    if (clusterId !== undefined) return await claimed({ nodeId, clusterId });
    const names = await files.list(resolve(options.directory));
    if (lastIndex > 0 || names.includes('snapshots') || names.includes('state')) {
      throw directoryError(options, "holds only part of a member's files; use an empty one");
    }
    return await claimed(await enter(nodeId));
  } finally {
    await log.close();
  }
}

export function assertOwner(options: MemberOptions, nodeId: string): void {
  if (nodeId.startsWith(`${options.id}#`)) return;
  throw directoryError(options, `belongs to ${memberIdOf(nodeId)}, and this is ${options.id}`);
}

export function directoryError({ directory }: MemberOptions, problem: string): ReplicaError {
  return new ReplicaError('REPLICA_DIRECTORY', `the directory ${resolve(directory)} ${problem}`);
}
