import { join } from 'node:path';
import { StorageError } from '@kiwi/kernel';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

export interface DamageFacts {
  /** The damage in the checkpoint, or null once it is gone. */
  readonly damage: StorageError | null;
  /** The addresses of the other members when it was found. */
  readonly peers: readonly string[];
  /** The number of recent repairs. Each makes the next one wait longer. */
  readonly recentRepairs: number;
  /** The number of all repairs of this data directory. */
  readonly repairs: number;
}

const noDamage: DamageFacts = { damage: null, peers: [], recentRepairs: 0, repairs: 0 };

/** A file that tells the next start that the checkpoint is damaged, and how often it has been. */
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
    const { damage, peers, recentRepairs, repairs } = JSON.parse(text) as DamageFacts;
    return {
      damage: damage && new StorageError(damage.code, damage.message, { details: damage.details }),
      peers: peers.map(String),
      recentRepairs: count(recentRepairs),
      repairs: count(repairs),
    };
  } catch {
    return noDamage;
  }
}
