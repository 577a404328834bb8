import { CommandError } from '@kiwi/commands';
import { isUnreadable, unreadableLine } from '@kiwi/keyspace';
import { indexOvershoot } from '@kiwi/memory';
import type { IndexStatus, Services } from '@kiwi/redis-server';
import type { StoredIndex } from '@kiwi/state-machine';
import { LiveIndex } from './live-index.ts';

/** An index is measured against the node's memory whenever it has grown by this much. */
const checkedBytes = 256 * 1024;
/** The wait before the next build doubles with each fault. */
const retryMsMin = 1_000;
const retryMsMax = 300_000;
/** Failing builds take at most about this share of the time. */
const failingShare = 1 / 10;
const mebibyte = 1024 * 1024;

/** What this node has of one definition. It has a build or a fault. */
export interface KeptIndex {
  stored: StoredIndex;
  live: LiveIndex | null;
  fault: Fault | null;
  standing: keyof typeof indexOvershoot;
  /** The faults since it was last built. */
  faults: number;
  startedMs: number;
  checkedBytes: number;
}

interface Fault {
  readonly error: CommandError;
  readonly retryMs: number;
  /** With this much room, the next build need not wait. */
  readonly wantedBytes: number;
}

type Context = Services<'clock' | 'keyspace' | 'logger' | 'memory' | 'random'>;

/** The indexes of this node. It follows the catalog, and begins, ends and repeats their builds. */
export class IndexSet {
  readonly #context: Context;
  readonly #changed: () => void;
  readonly #byName = new Map<string, KeptIndex>();

  /** @param changed is called when a build has begun or ended */
  constructor(context: Context, changed: () => void) {
    this.#context = context;
    this.#changed = changed;
  }

  get all(): KeptIndex[] {
    return [...this.#byName.values()];
  }

  get builds(): LiveIndex[] {
    return this.all.map(({ live }) => live).filter((live) => live !== null);
  }

  get(name: string): KeptIndex | undefined {
    return this.#byName.get(name);
  }

  /**
   * Takes the present definitions.
   * @param isRestored whether they come with the node's data, and not from a client
   */
  follow(indexes: readonly StoredIndex[], isRestored: boolean): void {
    const names = new Set(indexes.map(({ name }) => name));
    for (const kept of this.all) {
      if (names.has(kept.stored.name)) continue;
      this.#end(kept);
      this.#byName.delete(kept.stored.name);
    }
    for (const stored of indexes) {
      const kept = this.#byName.get(stored.name) ?? this.#add(stored, isRestored);
      const isSame = kept.stored.serial === stored.serial && (kept.live ?? kept.fault) !== null;
      kept.stored = stored;
      if (!isSame) this.rebuild(kept);
      else if (kept.live !== null) kept.live.stored = stored;
    }
  }

  rebuild(kept: KeptIndex): void {
    const { keyspace, random, clock } = this.#context;
    this.#end(kept);
    Object.assign(kept, { fault: null, startedMs: clock.now(), checkedBytes: 0 });
    try {
      kept.live = new LiveIndex(kept.stored, keyspace, (random.next() * 2 ** 32) | 0);
      this.#changed();
    } catch (error) {
      this.#fail(kept, error);
    }
  }

  /** Ends all builds. `follow` begins new ones. */
  forget(): void {
    for (const kept of this.all) {
      this.#end(kept);
      kept.fault = null;
    }
  }

  built(live: LiveIndex): void {
    const kept = this.#keptOf(live);
    if (kept === null) return;
    Object.assign(live, { isBuilt: true, progress: 1 });
    Object.assign(kept, { standing: 'built', faults: 0 });
    const ms = Math.round(this.#context.clock.now() - kept.startedMs);
    const fields = { index: live.stored.name, documents: live.index.size, ms };
    this.#context.logger.info('index_built', fields);
  }

  /** Ends a build that has thrown. */
  fail(live: LiveIndex, error: unknown): void {
    const kept = this.#keptOf(live);
    if (kept !== null) this.#fail(kept, error);
  }

  /** Ends a build that has outgrown the memory of this node. Call it after each of its steps. */
  checkRoom(live: LiveIndex): void {
    const kept = this.#keptOf(live);
    const { bytes } = live;
    if (kept === null || bytes < kept.checkedBytes + checkedBytes) return;
    kept.checkedBytes = bytes;
    if (this.#context.keyspace.disk !== null) this.#context.memory.refreshBudget();
    if (this.#roomFor(kept) >= 0) return;
    const used = Math.ceil(bytes / mebibyte);
    const line = `OOM The index does not fit into the memory of this node. It had reached ${used} MiB, with ${percentOf(live)} % of the keys. Delete keys or add memory, and the node builds it again`;
    this.#fail(kept, new CommandError(line), bytes / Math.max(live.progress, 1 / 2));
  }

  /** Builds the failed indexes again whose time has come. Call it once a second. */
  retry(): void {
    const nowMs = this.#context.clock.now();
    for (const kept of this.all) {
      const { fault, live } = kept;
      if (live !== null) kept.checkedBytes = Math.min(kept.checkedBytes, live.bytes);
      if (fault === null) continue;
      const hasRoom = this.#roomFor(kept) > fault.wantedBytes + 2 * checkedBytes;
      if (hasRoom || nowMs >= fault.retryMs) this.rebuild(kept);
    }
  }

  #roomFor({ standing }: KeptIndex): number {
    return this.#context.memory.accounts.indexes.remaining(indexOvershoot[standing]);
  }

  #add(stored: StoredIndex, isRestored: boolean): KeptIndex {
    const standing = isRestored ? 'rebuilt' : 'new';
    const counts = { faults: 0, startedMs: 0, checkedBytes: 0 };
    const kept: KeptIndex = { stored, live: null, fault: null, standing, ...counts };
    this.#byName.set(stored.name, kept);
    return kept;
  }

  #keptOf(live: LiveIndex): KeptIndex | null {
    const kept = this.#byName.get(live.stored.name);
    return kept?.live === live ? kept : null;
  }

  #end(kept: KeptIndex): void {
    if (kept.live === null) return;
    kept.live.end();
    kept.live = null;
    if (kept.standing === 'built') kept.standing = 'rebuilt';
    this.#changed();
  }

  #fail(kept: KeptIndex, cause: unknown, wantedBytes = Infinity): void {
    const { clock, logger } = this.#context;
    const buildMs = kept.live?.isBuilt === true ? 0 : clock.now() - kept.startedMs;
    this.#end(kept);
    const waitMs = Math.max(retryMsMin * 2 ** kept.faults++, buildMs / failingShare);
    const error = errorOf(cause);
    kept.fault = { error, retryMs: clock.now() + Math.min(waitMs, retryMsMax), wantedBytes };
    kept.standing = 'new';
    const fields = { index: kept.stored.name, reason: error.message };
    logger.error('index_failed', cause instanceof Error ? { ...fields, error: cause } : fields);
  }
}

export function percentOf({ progress }: LiveIndex): number {
  return Math.floor(progress * 100);
}

export function statusOf({ stored, live, fault }: KeptIndex): IndexStatus {
  return {
    name: stored.name,
    state: fault !== null ? 'failed' : live?.isBuilt === true ? 'ready' : 'building',
    progress: live?.progress ?? 0,
    documents: live?.index.size ?? 0,
    failures: live?.index.failures ?? 0,
    bytes: live?.bytes ?? 0,
    notedKeys: live?.notedKeys ?? 0,
    fault: fault?.error.message ?? null,
  };
}

function errorOf(cause: unknown): CommandError {
  if (cause instanceof CommandError) return cause;
  if (isUnreadable(cause)) return new CommandError(unreadableLine(cause));
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new CommandError(
    `ERR The index has failed on this node, which will build it again: ${reason}`,
  );
}
