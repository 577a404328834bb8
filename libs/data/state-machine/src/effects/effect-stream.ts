import { hook } from '@kiwi/kernel';
import { encodeCommand } from '@kiwi/resp-protocol';

/** The state of the stream in a checkpoint. */
export interface StoredEffectStream {
  readonly id: string;
  readonly offset: number;
  readonly endsMs: number;
}

/** A stream ends here, before its offsets could be rounded. Its replicas then need a full sync. */
const offsetMax = 2 ** 53 - 2 ** 40;

/**
 * The effects of all log entries as one stream of RESP commands, for Redis replicas that follow
 * Kiwi. It is part of the replicated state: every node produces the same bytes at the same offset,
 * so a replica can continue at any node.
 *
 * A log entry begins the stream or prolongs it. Without such entries it ends by the log's clock.
 */
export class EffectStream {
  /** Receives the stream. */
  readonly onBytes = hook<Buffer>();
  /** Called when the stream begins, ends, or continues at another offset. */
  readonly onMoved = hook();
  #id = '';
  #offset = 0;
  #endsMs = 0;
  /** The database of the last effect of this entry. A replica that joins later knows none. */
  #db = -1;
  #groupDepth = 0;
  #group: Buffer[] = [];
  #groupSize = 0;

  /** The replication id that Redis replicas see. Empty while there is no stream. */
  get id(): string {
    return this.#id;
  }

  /** The number of bytes since the stream began. */
  get offset(): number {
    return this.#offset;
  }

  get isActive(): boolean {
    return this.#id !== '';
  }

  /**
   * Begins a stream with this id, or prolongs the present one, until the log's clock reaches
   * `endsMs`. The PING keeps the connections to replicas alive.
   */
  prolong(id: string, endsMs: number): void {
    this.#endsMs = Math.max(this.#endsMs, endsMs);
    if (!this.isActive) this.replaceWith({ id, offset: 0, endsMs });
    this.#write(encodeCommand(['PING']));
  }

  /** Must be called for each entry, before its commands. */
  beginEntry(nowMs: number): void {
    this.#db = -1;
    if (this.isActive && (nowMs >= this.#endsMs || this.#offset >= offsetMax))
      this.replaceWith(null);
  }

  /** The effects until {@link endGroup} are one transaction. Groups may be nested. */
  beginGroup(): void {
    this.#groupDepth++;
  }

  endGroup(): void {
    if (--this.#groupDepth > 0 || this.#groupSize === 0) return;
    const isTransaction = this.#groupSize > 1;
    if (isTransaction) this.#write(encodeCommand(['MULTI']));
    for (const frame of this.#group) this.#write(frame);
    if (isTransaction) this.#write(encodeCommand(['EXEC']));
    this.#group = [];
    this.#groupSize = 0;
  }

  /** Drops the effects of a script that has paused and will not continue. */
  dropGroup(): void {
    this.#groupDepth = 0;
    this.#group = [];
    this.#groupSize = 0;
  }

  add(db: number, command: readonly string[]): void {
    this.beginGroup();
    if (db !== this.#db) this.#group.push(encodeCommand(['SELECT', String(db)]));
    this.#db = db;
    this.#group.push(encodeCommand(command));
    this.#groupSize++;
    this.endGroup();
  }

  /** Returns the state for a checkpoint, or null while there is no stream. */
  stored(): StoredEffectStream | null {
    if (!this.isActive) return null;
    return { id: this.#id, offset: this.#offset, endsMs: this.#endsMs };
  }

  /** Restores the state of a checkpoint. */
  replaceWith(stored: StoredEffectStream | null): void {
    this.#id = stored?.id ?? '';
    this.#offset = stored?.offset ?? 0;
    this.#endsMs = stored?.endsMs ?? 0;
    this.onMoved.emit();
  }

  #write(bytes: Buffer): void {
    this.#offset += bytes.length;
    this.onBytes.emit(bytes);
  }
}
