import {
  CommandError,
  fieldsetAt,
  fieldsetHandlers,
  Fieldsets,
  notEveryMember,
} from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { NullReply } from '@kiwi/resp-protocol';
import type { Session } from './session.ts';
import type { TransactionQueue } from './transaction-queue.ts';

/** The fieldsets of HIMPORT that one connection has defined. */
export class SessionFieldsets {
  readonly #session: Session;
  readonly #own = new Fieldsets();
  /** What the fieldsets will be at the end of a transaction that changes them. */
  readonly #afterQueue = new WeakMap<TransactionQueue, Fieldsets>();

  constructor(session: Session) {
    this.#session = session;
  }

  get bytes(): number {
    return this.#own.bytes;
  }

  /** Runs PREPARE, DISCARD or DISCARDALL. Fieldsets share the memory limit of transactions. */
  run(name: string, args: readonly string[]): void {
    const { reply, context } = this.#session;
    if (context.keyspace.revision < revision.seventh) return reply.error(notEveryMember);
    const { accounts, held } = context.memory;
    const before = this.bytes;
    const added = args.reduce((sum, { length }) => sum + length, 0);
    const refusal = name === 'himport|prepare' ? accounts.transactions.refusalOf(added) : null;
    if (refusal !== null) return reply.error(refusal);
    fieldsetHandlers[name]?.(this.#own, args, reply);
    held.transactions += this.bytes - before;
  }

  clear(): void {
    this.#session.context.memory.held.transactions -= this.bytes;
    this.#own.discard();
  }

  /** Call it once for each HIMPORT that arrives. It puts the fields into a SET. */
  portableCall(name: string, args: string[]): string[] {
    const { isProxy, transactions } = this.#session;
    // The client's own process has done it.
    if (isProxy) return args;
    const queue = transactions.queued;
    const queued = queue === null ? undefined : this.#afterQueue.get(queue);
    if (name === 'himport|set') {
      return args.with(fieldsetAt, (queued ?? this.#own).find(args[fieldsetAt] as string));
    }
    if (queue === null) return args;
    const fieldsets = queued ?? this.#own.copy();
    this.#afterQueue.set(queue, fieldsets);
    try {
      fieldsetHandlers[name]?.(fieldsets, args, new NullReply());
    } catch (error) {
      // EXEC meets the same error, and reports it.
      if (!(error instanceof CommandError)) throw error;
    }
    return args;
  }
}
