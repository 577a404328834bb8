import { resolve } from 'node:path';
import { FileSnapshotStore } from '@kiwi/checkpoint-storage';
import { errorCode, messageOf, randomUuid, silentLogger } from '@kiwi/kernel';
import { planForcedRestart } from '@kiwi/raft-core';
import type { ForcedRestart, NewMember, StoredLog } from '@kiwi/raft-core';
import { demand, ReplicaError } from '../errors.ts';
import { assertOwner, directoryError, folderOf } from '../members/directory.ts';
import { anotherSecret, MemberCalls } from '../members/member-calls.ts';
import { checkMember } from '../options.ts';
import type { MemberOptions, ReplicaOptions } from '../options.ts';
import { worldOf } from '../world.ts';

/** With `secret` and `tls`, the survivor can ask whether its cluster still has a leader. */
export interface RecoverOptions extends MemberOptions, Pick<ReplicaOptions, 'secret' | 'tls'> {
  /** Only verifies the log and the snapshot, and returns the last entry. Default: false. */
  readonly dryRun?: boolean | undefined;
}

/**
 * Makes a stopped member the only one of a new cluster, after a majority is lost for good. Writes
 * that had not reached it are lost. Call it once, never at each start. It returns the member's last
 * entry: of several survivors, the one with the highest term, and then index, has most.
 */
export async function recoverCluster(
  options: RecoverOptions,
): Promise<{ term: number; index: number }> {
  checkMember(options, ['dryRun']);
  const { dryRun = false } = options;
  demand(typeof dryRun === 'boolean', 'dryRun is true or false');
  const world = worldOf(options);
  const unused = directoryError(options, 'is in no cluster, so it has nothing to recover');
  const names = await world.files.list(resolve(options.directory)).catch((error: unknown) => {
    throw errorCode(error) === 'ENOENT' ? unused : error;
  });
  if (!names.includes('log')) throw unused;
  const log = world.newLog(folderOf(options, 'log'), silentLogger);
  const stored = await log.open();
  try {
    const { nodeId, clusterId, directoryId } = log.identity.owner ?? {};
    if (nodeId === undefined || clusterId === undefined) throw unused;
    assertOwner(options, nodeId);
    const survivor = { id: nodeId, address: options.address, ...(directoryId && { directoryId }) };
    const plan = await planFor(options, survivor, stored).catch((error: unknown) => {
      throw directoryError(options, `cannot be recovered: ${messageOf(error)}`);
    });
    if (!dryRun) {
      await assertNoLeader(options, clusterId, plan);
      // In the other order, a crash would leave a second leader within the old cluster.
      await log.identity.changeCluster({ nodeId, clusterId: randomUuid(world.random) });
      await log.write(plan.write);
    }
    return { term: plan.term, index: plan.index };
  } finally {
    await log.close();
  }
}

/** Reads the whole snapshot, so that damage shows before anything is changed. */
async function planFor(options: RecoverOptions, survivor: NewMember, log: StoredLog) {
  const store = new FileSnapshotStore({
    directory: folderOf(options, 'snapshots'),
    fileSystem: worldOf(options).files,
    stateMachine: {
      apply: () => undefined,
      snapshot: () => [],
      async restore(pieces) {
        for await (const piece of pieces) void piece;
      },
    },
  });
  const snapshot = await store.open().finally(() => store.close());
  return planForcedRestart(log, snapshot, survivor);
}

/** Only a leader that a majority has just confirmed tells a non-member that it is no member. */
async function assertNoLeader(options: RecoverOptions, clusterId: string, plan: ForcedRestart) {
  const calls = new MemberCalls({ ...options, world: worldOf(options) });
  const addresses = plan.membership.members.map(({ address }) => address);
  const reply = await calls.ask(addresses, { type: 'return', nodeId: '', address: '', clusterId });
  if (reply.type === 'later' && reply.reason.includes(anotherSecret)) {
    demand(
      options.secret !== undefined,
      'other members still run, and asking them needs the secret',
    );
  }
  if (reply.type !== 'removed') return;
  const text = 'the cluster still has a leader and a majority, so open this member as usual';
  throw new ReplicaError('REPLICA_REFUSED', text);
}
