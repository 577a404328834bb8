import type { SeededRandom } from '@kiwi/kernel/testing';
import { drawOperation } from '../model/draw-operation.ts';
import { KeyGroup } from '../model/key-group.ts';
import { OperationSource } from '../model/operation-source.ts';
import type { Operation } from '../model/operation.ts';

export interface WritableGroup {
  readonly group: KeyGroup;
  readonly draw: (dice: SeededRandom) => Operation;
}

interface PoolOptions {
  /** The groups share this database, except for one that has the next and may flush it. */
  readonly database: number;
  readonly flushes: boolean;
  readonly isSharded: boolean;
}

/** The key groups of a cluster. Each is written by one connection at a time. */
export class GroupPool {
  readonly all: readonly WritableGroup[];
  readonly database: number;
  readonly #free: WritableGroup[];

  /** `count` groups in all. With shards, the keys of a group share a slot. */
  constructor(count: number, { database, flushes, isSharded }: PoolOptions) {
    this.database = database;
    this.all = Array.from({ length: count }, (_, i): WritableGroup => {
      const isScratch = flushes && i === 0;
      const name = isScratch ? 'scratch' : `g${i}`;
      const prefix = isSharded ? `{${name}}:` : `${name}:`;
      const group = new KeyGroup(prefix, isScratch ? database + 1 : database);
      const source = new OperationSource(prefix);
      return { group, draw: (dice) => drawOperation(source, dice, isScratch, isSharded) };
    });
    this.#free = [...this.all];
  }

  /** A group that may be written, or null when all are in use or uncertain. */
  take(dice: SeededRandom): WritableGroup | null {
    if (this.#free.length === 0) return null;
    const [taken = null] = this.#free.splice(dice.integer(0, this.#free.length - 1), 1);
    return taken;
  }

  /** An uncertain group is not available again until `settle`. */
  giveBack(taken: WritableGroup): void {
    if (taken.group.certain) this.#free.push(taken);
  }

  /** Call it when all groups are certain again and no client writes. */
  refill(): void {
    this.#free.splice(0, this.#free.length, ...this.all);
  }
}
