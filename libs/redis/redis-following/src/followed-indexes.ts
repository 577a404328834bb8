import { definitionsText, storedIndexes } from '@kiwi/commands';
import type { LackingData } from '@kiwi/commands';
import type { Coordinator } from '@kiwi/coordinator';
import type { Logger } from '@kiwi/kernel';
import { encodeCommand } from '@kiwi/resp-protocol';
import { askForIndexes, CarriedIndexes, permissionFor } from '@kiwi/search';
import type { Ask } from '@kiwi/search';
import type { EncodedFrame } from '@kiwi/state-machine';

/** What is left out is part of every checkpoint, and a Redis may create indexes without end. */
const namedMax = 100;

export interface FollowedIndexesHost extends Pick<Coordinator, 'stateMachine'> {
  readonly logger: Logger;
  /** Works like `SourceCommands.stepWithout`. */
  readonly stepWithout: (lacking: LackingData) => EncodedFrame | null;
}

/**
 * The search indexes of the followed Redis. The link keeps their definitions, because it reads
 * ahead of the log. Each method returns the steps that bring the cluster up to date, and only shard
 * 0 gets any.
 */
export class FollowedIndexes {
  readonly #host: FollowedIndexesHost;
  readonly #carried: CarriedIndexes;
  readonly #lacking: LackingData[] = [];
  #named: number;
  /** A cluster that never gets an index logs nothing about them. */
  #hasDefined = false;

  constructor(host: FollowedIndexesHost) {
    this.#host = host;
    const { catalog, followed } = host.stateMachine;
    this.#carried = new CarriedIndexes((lacking) => this.#lacking.push(lacking), catalog.current);
    this.#named = followed.following.leftOut.size;
  }

  /** A full sync begins, which has dropped all indexes. */
  clear(): void {
    this.#carried.clear();
    this.#named = 0;
  }

  /** Returns null if the call does more than define indexes. */
  follow(call: readonly string[], db: number): EncodedFrame[] | null {
    return this.#carried.follow(call, db) ? this.#steps() : null;
  }

  /** Takes the definitions in the RDB file of another Kiwi. */
  read(text: string): EncodedFrame[] {
    this.#carried.read(text);
    return this.#steps();
  }

  /** Asks the Redis, because Kiwi does not read the definitions in its RDB file. */
  async ask(ask: Ask): Promise<{ steps: EncodedFrame[]; mayLackAliases: boolean }> {
    if (this.#host.stateMachine.catalog.isCopy) return { steps: [], mayLackAliases: false };
    const { refusal, mayLackAliases } = await askForIndexes(ask, this.#carried);
    if (refusal !== null) {
      const what = `${storedIndexes} (${refusal})`;
      this.#lacking.push({ what, keys: [], remedy: permissionFor(refusal) });
    }
    return { steps: this.#steps(), mayLackAliases };
  }

  #steps(): EncodedFrame[] {
    const { stateMachine, stepWithout, logger } = this.#host;
    const lacking = this.#lacking.splice(0);
    if (stateMachine.catalog.isCopy) return [];
    const named = (one: LackingData) =>
      this.#named++ < namedMax ? one : { what: 'a search index with a feature', keys: [] };
    const steps = lacking.flatMap((one) => stepWithout(named(one)) ?? []);
    const { definitions, notes } = this.#carried;
    for (const note of notes) logger.warn('search_may_differ', { note });
    notes.clear();
    // It is logged once, so that it does not undo a later CONFIG SET.
    if (definitions.dialect !== undefined) this.#carried.dialect = 1;
    this.#hasDefined ||= definitions.indexes.length > 0 || stateMachine.catalog.version > 0;
    if (!this.#hasDefined && definitions.dialect === undefined) return steps;
    const args = ['DEFINEINDEXES', definitionsText(definitions)];
    const command = stateMachine.commands.commandOf(args);
    return [...steps, { command, args, db: 0, frame: encodeCommand(args) }];
  }
}
