import { join } from 'node:path';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { LogStorage, StoredLog } from '@kiwi/raft-core';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';
import type { SpareCheckpoint, WantedCheckpoint } from './spare-checkpoint.ts';

export interface DamageFacts {
  /** The damage in the checkpoint, or null once it is gone. */
  readonly damage: StorageError | null;
  /** The addresses of the other members when it was found. */
  readonly peers: readonly string[];
  /** The number of recent repairs. Each makes the next one wait longer. */
  readonly recentRepairs: number;
  /** The number of all repairs of this data directory. */
  readonly repairs: number;
  /** Why the node gives up its data. It is missing once the node has been rebuilt. */
  readonly rebuild?: RebuildFacts | undefined;
  /** When it last gave them up because they differed, in Unix milliseconds. */
  readonly differedMs?: number | undefined;
}

export interface RebuildFacts {
  readonly reason: 'damaged' | 'differs' | 'old_copy';
  /** `wanted`: it waits for the leader's consent. `due`: the next start moves the files aside. */
  readonly stage: 'wanted' | 'due' | 'begun';
  /** When it reached the stage `due`, in Unix milliseconds. */
  readonly atMs: number;
}

const noDamage: DamageFacts = { damage: null, peers: [], recentRepairs: 0, repairs: 0 };

/** A file that tells the next start what is wrong with the data, and how often that has been so. */
export class DamageNote {
  readonly #disk: Disk;
  readonly #path: string;
  #facts: DamageFacts;

  private constructor(disk: Disk, path: string, facts: DamageFacts) {
    this.#disk = disk;
    this.#path = path;
    this.#facts = facts;
  }

  static async open(dataDirectory: string, disk: Disk): Promise<DamageNote> {
    const path = join(dataDirectory, dataFiles.damage);
    const text = await readText(disk, path);
    return new DamageNote(disk, path, text === null ? noDamage : parse(text));
  }

  /** What the file says. */
  get facts(): DamageFacts {
    return this.#facts;
  }

  /** It blocks, because the process may be about to end. @throws the error of the disk */
  change(change: Partial<DamageFacts>): void {
    const facts = { ...this.#facts, ...change };
    const { damage: error } = facts;
    const damage = error && { code: error.code, message: error.message, details: error.details };
    this.#disk.replaceFileNow(this.#path, Buffer.from(`${JSON.stringify({ ...facts, damage })}\n`));
    this.#facts = facts;
  }
}

/** A note that is damaged itself says nothing. The scan finds the damage again. */
function parse(text: string): DamageFacts {
  const count = (value: unknown): number => (Number.isSafeInteger(value) ? Number(value) : 0);
  try {
    const facts = JSON.parse(text) as DamageFacts;
    const { damage, peers, recentRepairs, repairs, rebuild, differedMs } = facts;
    return {
      ...(rebuild && { rebuild: { ...rebuild, atMs: count(rebuild.atMs) } }),
      ...(differedMs !== undefined && { differedMs: count(differedMs) }),
      damage: damage && new StorageError(damage.code, damage.message, { details: damage.details }),
      peers: peers.map(String),
      recentRepairs: count(recentRepairs),
      repairs: count(repairs),
    };
  } catch {
    return noDamage;
  }
}

/** Tries to fill the spare from one of these members, or from the configured ones. */
export type FetchSpare = (
  spare: SpareCheckpoint,
  wanted: WantedCheckpoint,
  peers: readonly string[],
) => Promise<unknown>;

export interface RepairAtStart {
  readonly log: LogStorage;
  readonly stored: StoredLog;
  readonly clusterId: string;
  readonly note: DamageNote;
  /** Damage with which the node cannot start, or null. The note does not know it. */
  readonly found: StorageError | null;
  readonly spare: SpareCheckpoint;
  readonly fetch: FetchSpare;
  readonly logger: Logger;
}

/**
 * Replaces a damaged checkpoint before the node starts, if another member's is there or can be had.
 * The log and the vote stay, so the node keeps all that it has acknowledged. To Raft, the result is
 * a node that died just after it had received a snapshot. Resolves with the content of the log.
 *
 * @throws `found`, if no checkpoint can take the place of the damaged one
 */
export async function replaceDamaged(repair: RepairAtStart): Promise<StoredLog> {
  const { note, found, spare, logger } = repair;
  let { stored } = repair;
  if (!(await spare.isExchanging())) {
    const snapshot = await spareFor(repair);
    if (snapshot === null && found !== null) throw found;
    if (snapshot === null) return stored;
    if (snapshot.term > stored.hardState.term) {
      // No entry may be newer than the node's term. It has given no vote in this one.
      const hardState = { ...stored.hardState, term: snapshot.term, votedFor: null };
      await repair.log.write({ hardState, reset: null, truncateFrom: null, entries: [] });
      stored = { ...stored, hardState };
    }
    await spare.beginExchange();
  }
  const { damage, repairs, recentRepairs } = note.facts;
  // This comes first, because a file of the new checkpoint may have the name of the damaged one.
  if ((damage ?? found) !== null) {
    note.change({ damage: null, repairs: repairs + 1, recentRepairs: recentRepairs + 1 });
  }
  await spare.completeExchange();
  logger.info('repair_finished', { repairs: note.facts.repairs });
  return stored;
}

async function spareFor({ stored, clusterId, note, found, spare, fetch }: RepairAtStart) {
  // A node that is rebuilt has put its damaged data aside. Any other node with such a log has lost
  // its votes, and a new checkpoint would hide that.
  const hasLog = stored.hardState.term > 0;
  if (note.facts.damage !== null && !hasLog) note.change({ damage: null });
  const { damage, peers } = note.facts;
  if (!hasLog || (damage ?? found) === null) {
    if (await spare.isThere()) await spare.discard();
    return null;
  }
  const wanted = { indexMin: stored.firstIndex - 1, clusterId };
  if ((await spare.snapshot(wanted)) === null) await fetch(spare, wanted, peers);
  return spare.snapshot(wanted);
}
