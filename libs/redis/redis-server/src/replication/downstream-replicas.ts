import { messageOf } from '@kiwi/kernel';
import type { Clock, Logger, Randomness } from '@kiwi/kernel';
import type { Coordinator } from '@kiwi/coordinator';
import type { EffectStream } from '@kiwi/state-machine';
import { reachReadPoint } from '../access/catch-up.ts';
import type { ServerSettings } from '../settings.ts';
import type { ServerStatistics } from '../statistics/server-statistics.ts';
import type { Backlog, SavedBacklog } from './backlog.ts';
import { sendSignsOfLife } from './downstream-replica.ts';
import type { DownstreamReplica, FullSyncSource } from './downstream-replica.ts';

/** Each prolongation of the stream contains a PING, which replicas expect every 10 seconds. */
export const prolongEveryMs = 10_000;
/** A replica that has confirmed nothing for this time is considered dead, as in Redis. */
const silenceMaxMs = 60_000;

/** With more changes waiting for it, the file of a full sync is written at full speed. */
const patientBytesMax = 64 * 1024 * 1024;

const trimEveryBytes = 64 * 1024;
/** A client that wants the data but not the stream gets this replication id. */
const noId = '0'.repeat(40);

export interface DownstreamReplicasOptions {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly coordinator: Coordinator;
  readonly backlog: Backlog;
  readonly statistics: ServerStatistics;
  readonly settings: Readonly<ServerSettings>;
  readonly logger: Logger;
  /** It is null when this server keeps no checkpoints. */
  readonly fullSync: FullSyncSource | null;
  /** The backlog that the last incarnation of this node has saved. */
  readonly savedBacklog: SavedBacklog | null;
}

/** What a replica asks for with PSYNC. Null: it has no data yet. */
export interface Continuation {
  readonly id: string;
  /** The offset of the first byte that it lacks. */
  readonly offset: number;
}

/** The Redis replicas that follow this node, and the part of the stream that they may need. */
export class DownstreamReplicas {
  readonly backlog: Backlog;
  readonly #options: DownstreamReplicasOptions;
  readonly #replicas = new Set<DownstreamReplica>();
  #isSending = false;
  /** The offset at which the backlog is trimmed next. */
  #trimAt = 0;
  #prolongedMs = 0;
  #saved: SavedBacklog | null;

  constructor(options: DownstreamReplicasOptions) {
    this.#options = options;
    this.backlog = options.backlog;
    this.#saved = options.savedBacklog;
    const { effects } = options.coordinator.stateMachine;
    effects.onBytes((bytes) => this.#received(bytes));
    effects.onMoved(() => this.#moved(effects));
  }

  /** The replicas that have the data and receive changes, or wait for that. */
  get all(): readonly DownstreamReplica[] {
    return [...this.#replicas].filter(({ position }) => position !== null);
  }

  /** Where the replicas and exports connect from, also those that still wait for the data. */
  get addresses(): string[] {
    return [...this.#replicas].map(({ session }) => session.address);
  }

  /** What the next incarnation of this node should know. Null when there is no stream. */
  save(): SavedBacklog | null {
    const { id } = this.#options.coordinator.stateMachine.effects;
    return id === '' ? null : { id, start: this.backlog.start, bytes: this.backlog.content() };
  }

  /** Whether this connection belongs to the stream. */
  includes(downstream: DownstreamReplica | null): boolean {
    return downstream !== null && this.#replicas.has(downstream);
  }

  /** Answers SYNC, or PSYNC with `continuation`. The connection then belongs to the stream. */
  add(downstream: DownstreamReplica, continuation: Continuation | 'sync' | null): void {
    const { session } = downstream;
    this.#replicas.add(downstream);
    const endSigns = sendSignsOfLife(this.#options.clock, session);
    let isAnswered = false;
    const answer = (line: string) => {
      isAnswered = true;
      endSigns();
      if (line !== '') session.sendBytes(Buffer.from(`${line}\r\n`));
    };
    this.#begin(downstream, continuation, answer).catch((error: unknown) => {
      this.#options.logger.warn('full_sync_failed', { client: session.address, error });
      if (isAnswered) session.destroy();
      else {
        // With this error, replicas try again later.
        answer(`-NOMASTERLINK ${messageOf(error)}`);
        session.end();
      }
    });
  }

  remove(downstream: DownstreamReplica): void {
    downstream.merging?.abort();
    downstream.drained();
    this.#replicas.delete(downstream);
    this.#trim();
  }

  /** Call it every second. */
  tick(): void {
    const now = this.#options.clock.wallClock();
    for (const { session, acknowledged, isOnline } of this.#replicas) {
      if (isOnline && acknowledged !== null && now - acknowledged.timeMs > silenceMaxMs) {
        this.#options.logger.warn('replica_silent', { client: session.address });
        session.destroy();
      }
    }
    if (this.all.length === 0 || now - this.#prolongedMs < prolongEveryMs) return;
    this.#prolong().catch((error: unknown) => {
      this.#options.logger.warn('replication_stream_not_prolonged', { error });
    });
  }

  async #begin(
    downstream: DownstreamReplica,
    continuation: Continuation | 'sync' | null,
    answer: (line: string) => void,
  ): Promise<void> {
    const { coordinator, logger, statistics } = this.#options;
    const { synchronizations } = statistics;
    const { effects } = coordinator.stateMachine;
    const namesPosition = continuation !== 'sync';
    if (downstream.wantsOnlyData) {
      // Even the leader may lack an acknowledged write. Without a quorum, a node gives what it has.
      if (!coordinator.isStranded) await reachReadPoint(coordinator);
      return this.#sendAll(downstream, answer, namesPosition);
    }
    // After this entry, this node has everything that other nodes may have sent.
    await this.#prolong();
    // A move ends the stream, so the slots of this moment are those of all that follows.
    const { slots } = coordinator.stateMachine;
    if (slots.isMoving || (downstream.needsAllSlots && !slots.isAlone)) {
      throw new Error('the number of shards has changed meanwhile');
    }
    if (slots.index === 0 && coordinator.stateMachine.catalog.current.indexes.length > 0) {
      logger.warn('indexes_not_replicated', { client: downstream.session.address });
    }
    if (continuation !== null && continuation !== 'sync') {
      const { offset } = continuation;
      if (this.#canContinue(continuation)) {
        synchronizations.partial++;
        logger.info('replica_continues', { client: downstream.session.address, offset });
        answer(downstream.knowsNewIds ? `+CONTINUE ${effects.id}` : '+CONTINUE');
        downstream.follow(offset - 1);
        return;
      }
      synchronizations.refused++;
    }
    // From now on, the backlog keeps what follows the file.
    downstream.position = effects.offset;
    await this.#sendAll(downstream, answer, namesPosition);
    downstream.follow(downstream.position);
  }

  /** @param namesPosition whether the replica expects the position of the file in the stream */
  async #sendAll(
    downstream: DownstreamReplica,
    answer: (line: string) => void,
    namesPosition: boolean,
  ): Promise<void> {
    const { fullSync, coordinator, logger, statistics } = this.#options;
    if (fullSync === null) throw new Error('this server keeps no checkpoints');
    // An export gets no stream that would bring an older file up to date.
    const file = await fullSync(() => this.#isFileUrgent(), downstream.wantsOnlyData);
    try {
      const { position, bytes } = file;
      if (!downstream.wantsOnlyData) {
        if (position === null || position.id !== coordinator.stateMachine.effects.id) {
          throw new Error('the stream ended meanwhile');
        }
        // The file may have been begun for a replica that has left, and that kept the backlog.
        if (position.offset < this.backlog.start)
          throw new Error('the backlog no longer reaches back to the file');
        downstream.position = position.offset;
      }
      statistics.synchronizations.full++;
      logger.info('full_sync', { client: downstream.session.address, bytes, ...position });
      const { id, offset } = position ?? { id: noId, offset: 0 };
      answer(namesPosition ? `+FULLRESYNC ${id} ${offset}` : '');
      await downstream.sendFile(file);
    } finally {
      file.release();
    }
  }

  /** Changes pile up while a replica waits for its file, and end it at its output limit. */
  #isFileUrgent(): boolean {
    const { hardBytes, softBytes } = this.#options.settings.outputLimits.slave;
    const limits = [hardBytes / 4, softBytes, this.#unreadBytesMax / 4, patientBytesMax].filter(
      (bytes) => bytes > 0,
    );
    return this.all.some((one) => !one.isOnline && one.unsentBytes > Math.min(...limits));
  }

  #canContinue({ id, offset }: Continuation): boolean {
    const { effects } = this.#options.coordinator.stateMachine;
    const { start, end } = this.backlog;
    return id === effects.id && offset - 1 >= start && offset - 1 <= end;
  }

  async #prolong(): Promise<void> {
    const { coordinator, settings, clock, random } = this.#options;
    this.#prolongedMs = clock.wallClock();
    const id = random.bytes(20).toString('hex');
    await coordinator.prolongEffects(id, settings.replicationBacklogS * 1000);
  }

  /** It is called inside `apply`. */
  #received(bytes: Buffer): void {
    const { backlog } = this;
    backlog.append(bytes);
    if (backlog.end >= this.#trimAt) this.#trim();
    if (this.#isSending || this.#replicas.size === 0) return;
    this.#isSending = true;
    this.#options.clock.atEndOfTurn(() => {
      this.#isSending = false;
      for (const downstream of this.#replicas) downstream.sendStream();
      if (backlog.unreadBytes > 0) this.#disconnectLaggards();
    });
  }

  /** Replicas together may be as far behind the backlog as the other clients in their output. */
  get #unreadBytesMax(): number {
    const { output } = this.#options.coordinator.memory.ledger.accounts;
    return output.remainingBeside({ bytes: 0, heapBytes: 0 });
  }

  #disconnectLaggards(): void {
    const { settings, statistics, logger } = this.#options;
    const bytesMax = settings.replicationBacklogBytes + this.#unreadBytesMax;
    for (const { session, position } of this.all) {
      const bytes = this.backlog.end - (position as number);
      if (bytes <= bytesMax || session.closed) continue;
      statistics.evictedClients++;
      logger.warn('client_evicted', { client: session.address, bytes, limit: 'unread output' });
      session.destroy();
    }
  }

  /** Drops what neither the setting nor a replica keeps. */
  #trim(): void {
    const { backlog } = this;
    this.#trimAt = backlog.end + trimEveryBytes;
    const positions = this.all.map(({ position }) => position ?? Infinity);
    const { replicationBacklogBytes } = this.#options.settings;
    const keptFrom = backlog.end - replicationBacklogBytes;
    const neededFrom = Math.min(keptFrom, ...positions);
    backlog.dropBefore(neededFrom);
    backlog.unreadBytes = Math.max(0, keptFrom - Math.max(neededFrom, backlog.start));
  }

  /** What replicas have does not fit the stream any more. They connect again. */
  #moved({ id, offset }: Pick<EffectStream, 'id' | 'offset'>): void {
    this.backlog.reset(offset);
    this.#trimAt = 0;
    const saved = this.#saved;
    this.#saved = null;
    if (saved !== null && saved.id === id) this.backlog.restore(saved);
    for (const { session, position } of this.#replicas) if (position !== null) session.destroy();
  }
}
