import type { AdminPort, NodeStatus } from '@kiwi/admin-api';
import type { Coordinator } from '@kiwi/coordinator';
import type { Disk, NodeData, RebuildFacts } from '@kiwi/data-directory';
import { messageOf, pause } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import type { AuditLog } from '@kiwi/observability';
import type { NodeId, RaftNode } from '@kiwi/raft-core';
import type { MemberLifecycle } from '../lifecycle/member-lifecycle.ts';
import { hasDiverged } from '../lifecycle/member-state.ts';
import { pruneDamagedFolders } from './damaged-folders.ts';

const retryMs = 1_000;
/** A member that diverges again so soon has a cause that a rebuild does not remove. */
const divergedPauseMs = 24 * 3_600_000;

interface RebuiltNode {
  readonly configuration: { readonly dataDirectory: string };
  readonly data: Pick<NodeData, 'directoryId' | 'damageNote'>;
  readonly lifecycle: MemberLifecycle;
  readonly world: { readonly disk: Disk; readonly clock: Clock };
  readonly audit: Pick<AuditLog, 'record'>;
  readonly logger: Logger;
}

export interface OwnRebuildParts {
  readonly raft: Pick<RaftNode, 'on' | 'readIndex' | 'status' | 'transferLeadership'>;
  readonly comparison: Pick<Coordinator['comparison'], 'onOutvoted'>;
  readonly cluster: AdminPort['cluster'];
}

/**
 * Gives up the data of this member when they are an old copy, or differ from those of a quorum. The
 * next start moves the files aside, and Raft then rebuilds the member like any with an empty
 * directory. This class also follows each rebuild to its end.
 */
export class OwnRebuild {
  /** The members whose new directories this node has recorded as the leader. */
  replacements = 0;
  readonly #node: RebuiltNode;
  readonly #parts: OwnRebuildParts;
  #isStopped = false;
  #obstacle: string | null = null;
  /** Whether the log of this directory has recorded it, and so it is not a new one. */
  #wasRecorded = false;

  constructor(node: RebuiltNode, parts: OwnRebuildParts) {
    this.#node = node;
    this.#parts = parts;
    const { raft, comparison } = parts;
    const { lifecycle } = node;
    lifecycle.on('askForRebuild', () => void this.#askUntilSpare());
    lifecycle.on('recordRebuild', () => this.#record());
    lifecycle.on('finishRebuild', () => void this.#finish());
    const outvoted = () => lifecycle.dispatch({ type: 'outvoted' });
    comparison.onOutvoted(outvoted);
    raft.on('oldCopy', ({ peer, heldIndex }) => {
      node.logger.error('old_copy', { peer, heldIndex });
      this.#giveUp('old_copy');
    });
    raft.on('directoryReplaced', ({ peer }) => {
      this.replacements++;
      node.logger.warn('member_rebuilding', { member: peer });
    });
    raft.on('membership', () => void this.#follow());
    raft.on('leader', ({ leader }) => {
      if (leader !== null) lifecycle.dispatch({ type: 'leaderFound' });
      void this.#follow();
    });
    raft.on('fork', ({ isLeader }) => {
      if (isLeader && raft.status.leader === null) lifecycle.dispatch({ type: 'contradicted' });
    });
    if (node.data.damageNote.facts.rebuild?.stage === 'wanted') outvoted();
  }

  get status(): Pick<NodeStatus, 'rebuild'> {
    const { state } = this.#node.lifecycle;
    if (hasDiverged(state)) return { rebuild: { reason: 'differs', obstacle: this.#obstacle } };
    if (state.data !== 'rebuilding') return {};
    const reason = this.#node.data.damageNote.facts.rebuild?.reason ?? this.#otherDirectory;
    return { rebuild: { reason, obstacle: null } };
  }

  /** Whether a member runs in another directory than it had, and does not vote yet. */
  isReplaced(id: NodeId): boolean {
    const { status } = this.#parts.raft;
    const record = status.membership.directories?.records.find(({ member }) => member === id);
    if (record === undefined) return false;
    const role = status.membership.members.find((member) => member.id === id);
    const isOther =
      id === status.id
        ? record.directory !== this.#node.data.directoryId
        : status.uncounted?.includes(id) === true;
    return isOther || (record.isReplacement === true && role?.promote === true);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** The member goes on voting meanwhile, because its log is sound. */
  async #askUntilSpare(): Promise<void> {
    const { world, logger, lifecycle } = this.#node;
    // The step that has found the difference may still be running inside apply.
    await pause(world.clock, 0);
    while (!this.#isStopped && lifecycle.state.data === 'diverged') {
      const obstacle = await this.#ask().catch(messageOf);
      if (obstacle !== null && obstacle !== this.#obstacle && !this.#isStopped)
        logger.error('rebuild_postponed', { reason: obstacle });
      this.#obstacle = obstacle;
      await pause(world.clock, retryMs);
    }
  }

  /** Returns what keeps the member from giving up its data, or null. */
  async #ask(): Promise<string | null> {
    const { raft, cluster } = this.#parts;
    const { damageNote } = this.#node.data;
    const { id, role, leader, membership, isMembershipPending } = raft.status;
    if (role === 'leader' && membership.members.length === 1) {
      damageNote.change({ rebuild: undefined });
      this.#node.lifecycle.dispatch({ type: 'onlyMemberLeft' });
      return null;
    }
    if (damageNote.facts.rebuild?.stage !== 'wanted')
      damageNote.change({ rebuild: { reason: 'differs', stage: 'wanted', atMs: 0 } });
    // As the leader, it would spread its data through checkpoints and the backup.
    if (role === 'leader') await raft.transferLeadership();
    const sinceMs = this.#node.world.clock.wallClock() - (damageNote.facts.differedMs ?? 0);
    if (Math.abs(sinceMs) < divergedPauseMs)
      return 'it was rebuilt for that reason within the last day; to repeat that now, restart it with an empty data directory';
    if (leader === null) return 'there is no leader';
    if (membership.directories === undefined) return 'not all members have been upgraded';
    const own = membership.members.find((member) => member.id === id);
    if (own?.role !== 'learner' || membership.outgoing.length > 0 || isMembershipPending === true)
      await cluster.execute({ type: 'rebuildMember', nodeId: Number(id), onlyIfSpare: true });
    return this.#isStopped ? null : this.#giveUp('differs');
  }

  /** Returns why that fails, or null. */
  #giveUp(reason: RebuildFacts['reason']): string | null {
    const { data, world, lifecycle } = this.#node;
    const atMs = Math.round(world.clock.wallClock());
    try {
      const rebuild = { reason, stage: 'due', atMs } as const;
      data.damageNote.change({ rebuild, ...(reason === 'differs' && { differedMs: atMs }) });
    } catch (error) {
      return `its disk fails: ${messageOf(error)}`;
    }
    lifecycle.dispatch({ type: reason === 'differs' ? 'divergedDataGivenUp' : 'oldCopyGivenUp' });
    return null;
  }

  async #follow(): Promise<void> {
    const { raft } = this.#parts;
    const { world, lifecycle } = this.#node;
    const isRebuilding = () => lifecycle.state.data === 'rebuilding';
    if (this.isReplaced(raft.status.id)) lifecycle.dispatch({ type: 'directoryReplaced' });
    else if (!isRebuilding()) this.#wasRecorded ||= this.#isRecorded;
    if (!isRebuilding() || !this.#hasPlace) return;
    // While it catches up, the node passes through old memberships in which it had its place.
    const point = await raft.readIndex().catch(() => null);
    if (this.#isStopped || !isRebuilding()) return;
    if (point === null) return void world.clock.schedule(retryMs, () => void this.#follow());
    if (this.#hasPlace) lifecycle.dispatch({ type: 'rebuilt' });
  }

  /** A member that has moved its own files aside has recorded that already. */
  #record(): void {
    const { data, audit } = this.#node;
    if (data.damageNote.facts.rebuild !== undefined) return;
    const nodeId = this.#parts.raft.status.id;
    audit.record('recovery_started', { nodeId, damage: this.#otherDirectory });
  }

  async #finish(): Promise<void> {
    const { configuration, data, world, audit, logger } = this.#node;
    const { id: nodeId, commitIndex } = this.#parts.raft.status;
    audit.record('recovery_finished', { nodeId, index: commitIndex });
    try {
      if (data.damageNote.facts.rebuild?.stage === 'begun')
        data.damageNote.change({ rebuild: undefined });
      await pruneDamagedFolders(world.disk, configuration.dataDirectory, logger);
    } catch (error) {
      logger.warn('damaged_data_kept', { error });
    }
  }

  get #isRecorded(): boolean {
    const { records = [] } = this.#parts.raft.status.membership.directories ?? {};
    return records.some(({ directory }) => directory === this.#node.data.directoryId);
  }

  /** Why the cluster does not count a directory that the member has not given up itself. */
  get #otherDirectory(): 'former_directory' | 'empty_directory' {
    return this.#wasRecorded ? 'former_directory' : 'empty_directory';
  }

  /** Whether the member counts, and waits for no promotion. */
  get #hasPlace(): boolean {
    const { id, membership } = this.#parts.raft.status;
    const own = membership.members.find((member) => member.id === id);
    const isSettled = own !== undefined && own.promote !== true && membership.outgoing.length === 0;
    return isSettled && !this.isReplaced(id);
  }
}
