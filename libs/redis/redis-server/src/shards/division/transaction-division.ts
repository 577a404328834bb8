import { textOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import { keySlot } from '@kiwi/keyspace';
import { shardOfSlot } from '@kiwi/sharding';
import { divide } from './division.ts';
import { isError } from '../is-error.ts';
import { failureOfWrite, inOrderOfKeys, valuesOf } from './joined-reply.ts';

/** The commands of a transaction that one shard runs, as a transaction of their own. */
export interface TransactionPart {
  readonly shard: number;
  readonly commands: (readonly string[])[];
}

/** A transaction as one part for each shard that has any of its keys. */
export class TransactionDivision {
  readonly parts: TransactionPart[] = [];
  /** For each command, the position in `parts` of the part whose reply to it counts. */
  readonly #partOfCommand: number[] = [];
  readonly #beginsWithMset: boolean;

  /** @param commands those of a transaction whose `TransactionKind` is not `atomic` */
  constructor(commands: readonly (readonly string[])[], shardCount: number) {
    const [first = []] = commands;
    this.#beginsWithMset = first[0]?.toLowerCase() === 'mset';
    const partOfShard: number[] = [];
    const add = (shard: number, args: readonly string[]): number => {
      const position = (partOfShard[shard] ??= this.parts.push({ shard, commands: [] }) - 1);
      this.parts[position]?.commands.push(args);
      return position;
    };
    if (this.#beginsWithMset) {
      for (const { shard, args } of divide('mset', first, shardCount).parts) add(shard, args);
      this.#partOfCommand.push(0);
    }
    for (const args of commands.slice(this.#partOfCommand.length)) {
      this.#partOfCommand.push(add(shardOfSlot(keySlot(args[1] as string), shardCount), args));
    }
  }

  /**
   * The reply to EXEC.
   * @param replies those of each part's EXEC, in the order of `parts`
   */
  joinedReply(replies: readonly RawReply[], isWrite: boolean): RawReply {
    const failure = replies.find(isError);
    if (failure !== undefined) return isWrite ? failureOfWrite(this, replies.map(textOf)) : failure;
    const values = replies.map(valuesOf);
    if (this.#beginsWithMset) {
      // Every part has a reply to the MSET, and the client gets one for all of them.
      const statuses = values.map((ofPart) => textOf(ofPart.pop() as RawReply));
      values[0]?.push(statuses.some(isError) ? failureOfWrite(this, statuses) : '+OK\r\n');
    }
    return inOrderOfKeys(this.#partOfCommand, values);
  }
}
