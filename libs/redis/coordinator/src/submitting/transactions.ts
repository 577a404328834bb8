import { afterFrame, execFrame, unwatchFrame, watchFrame } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Host } from '../cluster/host.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import { isLogged, Operation } from '../operations/operation.ts';
import type { Step } from '../operations/operation.ts';
import type { LargeCommands } from './large-commands.ts';
import type { LogSubmitter } from './log-submitter.ts';

/** What a client queued between MULTI and EXEC. Each step writes one reply. */
export interface Transaction {
  readonly steps: readonly Step[];
  /** The transaction runs only if this watcher's keys are unchanged. Null: always. */
  readonly watcher: number | null;
  /** The conditions of EXEC as a call of `execGuard`, and their database. */
  readonly guard?: { readonly args: readonly string[]; readonly db: number } | undefined;
  /** Whether its only step checks and ends the watch itself. */
  readonly checksWatch?: boolean;
  /** Whether the client has sent its only step without MULTI, and gets just that reply. */
  readonly isImplicit?: boolean;
  /** It is called inside `apply` if nothing of it has run; see `TurnBacks`. Its watch has ended. */
  readonly turnedBack?: (() => void) | undefined;
}

export interface TransactionsHost extends Host<'serialsFrom'> {
  readonly log: LogSubmitter;
  readonly largeCommands: LargeCommands;
  readonly openBatches: OpenBatches;
}

/**
 * Takes MULTI/EXEC and WATCH through the log. Watched keys are replicated state; see `Watches` in
 * `@kiwi/state-machine`.
 */
export class Transactions {
  readonly #host: TransactionsHost;
  #lastWatcher: number;

  constructor(host: TransactionsHost) {
    this.#host = host;
    this.#lastWatcher = host.serialsFrom ?? 0;
  }

  /** Submits a transaction. It is logged unless it only reads and has no watch or condition. */
  submit(client: CoordinatorClient, transaction: Transaction): void {
    const { steps, watcher, guard, isImplicit = false, turnedBack } = transaction;
    const { largeCommands, log, openBatches } = this.#host;
    const logged = steps.filter(isLogged);
    const header = isImplicit ? [] : [{ action: () => client.reply.array(steps.length) }];
    const isUnconditional = watcher === null && guard === undefined;
    if (logged.length === 0 && isUnconditional && !steps.some((step) => 'action' in step)) {
      const reads = { steps: [...header, ...steps], frames: [], turnedBack };
      openBatches.addUnlogged(new Operation('read', client, null, [], 0, null, reads));
      return;
    }
    let isOver = false;
    const db = logged[0]?.db ?? 0;
    const checked = transaction.checksWatch === true ? null : watcher;
    const values = { watcher: checked, count: logged.length, guard: guard?.args ?? [] };
    const exec = execFrame.of(values, guard?.db ?? db, (outcome, reply) => {
      isOver = true;
      if (outcome === false) reply?.nullArray();
      else if (outcome !== true) reply?.error(outcome);
    });
    const mayPublish = logged.some(({ command }) => command === null || command.runsScript);
    const order = mayPublish ? this.orderOfMessages(client, db) : [];
    const submitted = () => {
      if (watcher === null) return;
      // If the transaction did not get into the log, the watch continues until it is released.
      const releaseIfLost = () => {
        if (!isOver) log.submitLater(() => this.unwatch(watcher));
      };
      openBatches.addUnlogged(new Operation('local', client, null, [], 0, releaseIfLost));
    };
    largeCommands.submit(client, [...order, exec, ...header, ...steps], submitted, turnedBack);
  }

  /** What the log must say about the order of the client's next messages, if anything. */
  orderOfMessages({ publisher }: CoordinatorClient, db: number): EncodedFrame[] {
    const positions = publisher?.afterInLog ?? '';
    return positions !== '' ? [afterFrame.of({ positions }, db)] : [];
  }

  /** Returns a number for the keys that a connection watches until its next EXEC or UNWATCH. */
  nextWatcher(): number {
    return ++this.#lastWatcher;
  }

  /** Submits WATCH. Changes of these keys count from its position in the log on. */
  watch(client: CoordinatorClient, watcher: number, db: number, keys: readonly string[]): void {
    const ok = { action: () => client.reply.ok() };
    this.#host.log.submit(client, [watchFrame.of({ watcher, keys }, db), ok]);
  }

  /** Removes all watched keys of a watcher eventually. There is no reply. */
  unwatch(watcher: number): void {
    this.#host.log.insistOn(unwatchFrame.of({ watcher }));
  }
}
