import { raftConfig } from '../../core/config.ts';
import type { RaftEffect, RaftEvent } from '../../core/events.ts';
import { encodeMembership } from '../../core/membership/membership-codec.ts';
import type { SnapshotChunk } from '../../core/messages.ts';
import { RaftCore } from '../../core/raft-core.ts';
import type {
  LogIndex,
  Member,
  MonotonicMs,
  NodeId,
  RequestId,
  SnapshotMeta,
  WriteTicket,
} from '../../core/types.ts';
import { drawLog } from './describe.ts';
import { Disk, membershipsOf } from './disk.ts';
import type { DiskImage } from './disk.ts';

type Send = Extract<RaftEffect, { type: 'send' }>;

/** Interval of a clock's ticks in milliseconds. */
export const tickMs = 50;
export type ScenarioConfig = Omit<Parameters<typeof raftConfig>[0], 'id'>;

/** A node of a scenario: its core while it is running, and the state that survives a restart. */
export class ScenarioNode {
  readonly id: NodeId;
  snapshots = new NodeSnapshots();
  /** Applied at the next start. */
  config: ScenarioConfig;
  core: RaftCore | null = null;
  disk: Disk;
  /** Messages that wait for a disk write. */
  outbox: readonly Send[] = [];
  /** What the state machine has applied in this incarnation. */
  appliedIndex: LogIndex = 0;
  state: readonly string[] = [];
  durableTicket: WriteTicket = 0;
  wasLeader = false;
  /** Number of campaigns, including pre-campaigns. */
  campaigns = 0;
  /** Index of its membership. Null before its start. */
  membershipIndex: LogIndex | null = null;
  readonly requests = new Map<RequestId, string>();
  #members: readonly Member[];
  readonly #draw: number;
  #now = 0;

  /**
   * @param draw the value of its random source, from 0 to below 1, which determines its election
   *   time-out
   */
  constructor(id: NodeId, members: readonly Member[], draw: number, config: ScenarioConfig) {
    this.id = id;
    this.#members = members;
    this.#draw = draw;
    this.config = config;
    this.disk = new Disk();
  }

  get isLeader(): boolean {
    return this.core?.role === 'leader';
  }

  /** The node's clock. */
  get now(): MonotonicMs {
    return this.#now;
  }

  /** The log from the node's view. */
  get log(): DiskImage {
    return this.disk.latest;
  }
  get durable(): DiskImage {
    return this.disk.durable;
  }

  /** Metadata for a snapshot of the applied state. */
  get snapshotMeta(): SnapshotMeta {
    const index = this.appliedIndex;
    const memberships = membershipsOf(this.log).filter((membership) => membership.index <= index);
    const initial = {
      index: 0,
      data: encodeMembership({ members: this.#members, outgoing: [] }),
    };
    const membership = memberships[memberships.length - 1] ?? initial;
    return { index, term: this.core?.termAt(index) ?? 0, membership };
  }

  start(): void {
    const { snapshot, state } = this.snapshots;
    this.core = RaftCore.restore(
      raftConfig({ id: this.id, ...this.config }),
      {
        ...this.disk.stored,
        membership: { members: this.#members, outgoing: [] },
        snapshot,
      },
      { next: () => this.#draw },
    );
    this.appliedIndex = this.core.appliedIndex;
    this.state = state;
    this.durableTicket = 0;
    this.wasLeader = false;
    this.membershipIndex = null;
  }

  crash(keepWrites: boolean): void {
    this.core = null;
    this.outbox = [];
    this.requests.clear();
    this.snapshots.crash();
    this.disk.crash(keepWrites);
  }

  /** Erases all stored data. */
  wipe(): void {
    this.crash(false);
    this.disk = new Disk();
    this.snapshots = new NodeSnapshots();
  }

  /**
   * Removes the initial members, which count until the log contains others. Without members, the
   * node waits to be contacted.
   */
  forgetMembers(): void {
    this.#members = [];
  }

  /** The next tick, `elapsedMs` after the last one. */
  tick(elapsedMs: number): RaftEvent {
    this.#now += elapsedMs;
    return { type: 'tick', now: this.#now };
  }

  /** The node's row in the table of all nodes. */
  describe(): string {
    const { hardState } = this.durable;
    const role = this.core?.role ?? 'down';
    const term = this.core?.term ?? hardState.term;
    const commitIndex = this.core?.commitIndex ?? hardState.commitIndex;
    const log = drawLog(this.core === null ? this.durable : this.log, this.durable, commitIndex);
    return `${role.padEnd(12)}  term ${term}  log ${log}`;
  }
}

interface Snapshot {
  readonly meta: SnapshotMeta;
  readonly state: readonly string[];
}

/**
 * The snapshots of a node: its own, those it sends, and the one it receives. Each applied command
 * makes one chunk.
 */
class NodeSnapshots {
  #own: Snapshot | null = null;
  readonly #open = new Map<NodeId, Snapshot>();
  #incoming: string[] = [];

  get snapshot(): SnapshotMeta | null {
    return this.#own?.meta ?? null;
  }
  get state(): readonly string[] {
    return this.#own?.state ?? [];
  }

  /** Saves a snapshot, which is durable immediately. */
  save(meta: SnapshotMeta, state: readonly string[]): void {
    this.#own = { meta, state };
  }

  /** Loads chunk `sequence` for a peer. 0 opens the newest snapshot. Null when there is none. */
  load(
    peer: NodeId,
    sequence: number,
  ): { readonly snapshot: SnapshotMeta; readonly chunk: SnapshotChunk } | null {
    if (sequence === 0 && this.#own !== null) this.#open.set(peer, this.#own);
    const snapshot = this.#open.get(peer);
    if (snapshot === undefined) return null;
    const { meta, state } = snapshot;
    const data = new TextEncoder().encode(state[sequence] ?? '');
    const last = sequence >= state.length - 1;
    return { snapshot: meta, chunk: { data, checksum: 0, last } };
  }

  end(peer: NodeId): void {
    this.#open.delete(peer);
  }

  /** Stores a received chunk. The last one makes it the node's own snapshot. */
  store(meta: SnapshotMeta, sequence: number, chunk: SnapshotChunk): void {
    if (sequence === 0) this.#incoming = [];
    this.#incoming.push(new TextDecoder().decode(chunk.data));
    if (!chunk.last) return;
    this.#own = { meta, state: this.#incoming };
    this.#incoming = [];
  }

  crash(): void {
    this.#open.clear();
    this.#incoming = [];
  }
}
