import type { AdminPort, NodeStatus } from '@kiwi/admin-api';
import type { Coordinator } from '@kiwi/coordinator';
import type { Disk, NodeData, RebuildFacts } from '@kiwi/data-directory';
import { messageOf, pause } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import type { AuditLog } from '@kiwi/observability';
import type { NodeId, RaftNode } from '@kiwi/raft-core';
import { pruneDamagedFolders } from './damaged-folders.ts';

const retryMs = 1_000;
/** A member that diverges again so soon has a cause that a rebuild does not remove. */
const divergedPauseMs = 24 * 3_600_000;

interface RebuiltNode {
  readonly configuration: { readonly dataDirectory: string };
  readonly data: Pick<NodeData, 'directoryId' | 'damageNote' | 'isBeginningAnew'>;
  readonly world: { readonly disk: Disk; readonly clock: Clock };
  readonly audit: Pick<AuditLog, 'record'>;
  readonly logger: Logger;
}

export interface OwnRebuildParts {
  readonly raft: Pick<RaftNode, 'on' | 'readIndex' | 'status' | 'transferLeadership'>;
  readonly comparison: Pick<Coordinator['comparison'], 'onOutvoted' | 'abstains'>;
  readonly cluster: AdminPort['cluster'];
}

/**
 * Gives up the data of this member when they are an old copy, or differ from those of a quorum. The
 * next start moves the files aside, and Raft then rebuilds the member like any with an empty
 * directory. This class also follows each rebuild to its end.
 */
export class OwnRebuild {
  /** Resolves when the node must be stopped and started again. */
  readonly restartDue: Promise<void>;
  /** The members whose new directories this node has recorded as the leader. */
  replacements = 0;
  /** Whether the other members know this node as a machine with shards, which it is not. */
  needsShards = false;
  readonly #node: RebuiltNode;
  readonly #parts: OwnRebuildParts;
  #requestRestart: () => void = () => undefined;
  #isDiverged = false;
  #isRebuilding: boolean;
  #isDue = false;
  #isStopped = false;
  #obstacle: string | null = null;

  constructor(node: RebuiltNode, parts: OwnRebuildParts) {
    this.#node = node;
    this.#parts = parts;
    this.#isRebuilding = node.data.isBeginningAnew;
    this.restartDue = new Promise((resolve) => (this.#requestRestart = resolve));
    const { raft, comparison } = parts;
    comparison.onOutvoted = () => this.#diverged();
    comparison.abstains = () => this.#isDiverged;
    raft.on('oldCopy', ({ peer, heldIndex }) => {
      node.logger.error('old_copy', { peer, heldIndex });
      this.#giveUp('old_copy');
    });
    raft.on('directoryReplaced', ({ peer }) => {
      this.replacements++;
      node.logger.warn('member_rebuilding', { member: peer });
    });
    raft.on('membership', () => void this.#follow());
    raft.on('leader', () => void this.#follow());
    if (node.data.damageNote.facts.rebuild?.stage === 'wanted') this.#diverged();
  }

  /** Whether this member must serve no data. It must be cheap, because each command reads it. */
  get isDiverged(): boolean {
    return this.#isDiverged;
  }

  /** Whether the next start takes care of the data, so that a failure of Raft is no fault. */
  get isDue(): boolean {
    return this.#isDue;
  }

  get status(): Pick<NodeStatus, 'rebuild'> {
    if (this.#isDiverged) return { rebuild: { reason: 'differs', obstacle: this.#obstacle } };
    if (!this.#isRebuilding) return {};
    const reason = this.#node.data.damageNote.facts.rebuild?.reason ?? 'empty_directory';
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

  expectShards(): void {
    this.needsShards = true;
    this.#requestRestart();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #diverged(): void {
    if (this.#isDiverged) return;
    this.#isDiverged = true;
    void this.#askUntilSpare();
  }

  /** The member goes on voting meanwhile, because its log is sound. */
  async #askUntilSpare(): Promise<void> {
    const { world, logger } = this.#node;
    // The step that has found the difference may still be running inside apply.
    await pause(world.clock, 0);
    while (!this.#isStopped && !this.#isDue && this.#isDiverged) {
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
      // The operator has removed all others, and so has decided that this one is right.
      damageNote.change({ rebuild: undefined });
      this.#isDiverged = false;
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
    const { data, world } = this.#node;
    const atMs = Math.round(world.clock.wallClock());
    try {
      const rebuild = { reason, stage: 'due', atMs } as const;
      data.damageNote.change({ rebuild, ...(reason === 'differs' && { differedMs: atMs }) });
    } catch (error) {
      return `its disk fails: ${messageOf(error)}`;
    }
    this.#isDue = true;
    this.#requestRestart();
    return null;
  }

  async #follow(): Promise<void> {
    const { raft } = this.#parts;
    const { configuration, data, world, audit, logger } = this.#node;
    const { id: nodeId } = raft.status;
    if (!this.#isRebuilding && this.isReplaced(nodeId)) {
      this.#isRebuilding = true;
      if (data.damageNote.facts.rebuild === undefined)
        audit.record('recovery_started', { nodeId, damage: 'empty_directory' });
    }
    if (!this.#isRebuilding || !this.#hasPlace) return;
    // While it catches up, the node passes through old memberships in which it had its place.
    const point = await raft.readIndex().catch(() => null);
    if (this.#isStopped || !this.#isRebuilding) return;
    if (point === null) return void world.clock.schedule(retryMs, () => void this.#follow());
    if (!this.#hasPlace) return;
    this.#isRebuilding = false;
    audit.record('recovery_finished', { nodeId, index: raft.status.commitIndex });
    try {
      if (data.damageNote.facts.rebuild?.stage === 'begun')
        data.damageNote.change({ rebuild: undefined });
      await pruneDamagedFolders(world.disk, configuration.dataDirectory, logger);
    } catch (error) {
      logger.warn('damaged_data_kept', { error });
    }
  }

  /** Whether the member counts, and waits for no promotion. */
  get #hasPlace(): boolean {
    const { id, membership } = this.#parts.raft.status;
    const own = membership.members.find((member) => member.id === id);
    const isSettled = own !== undefined && own.promote !== true && membership.outgoing.length === 0;
    return isSettled && !this.isReplaced(id);
  }
}
