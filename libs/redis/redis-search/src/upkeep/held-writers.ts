import type { Cancel } from '@kiwi/kernel';
import { Session } from '@kiwi/redis-server';
import type { Services } from '@kiwi/redis-server';

/** A connection with fewer commands in flight keeps to the pace of the slices by itself. */
const pendingMin = 8;
/** A transaction or a script is one command. It counts as a pipeline from this many keys on. */
const writesMin = 64;
/** The writes of other nodes may keep indexes behind. This long without progress ends a wait. */
const lookMs = 1_000;

type Context = Services<'clock' | 'coordinator'>;

/**
 * The connections that write documents faster than this node indexes them. Their next commands
 * wait until it has caught up, so that a mass insertion starves no query and slows no other client.
 */
export class HeldWriters {
  readonly #context: Context;
  readonly #sessions = new Set<Session>();
  readonly #notedKeys: () => number;
  /** The last client that has written, and how many keys in a row. */
  #writer: Session | null = null;
  #writes = 0;
  #cancel: Cancel | null = null;
  /** The noted keys at the last look. It is Infinity if these connections have added more since. */
  #lastNoted = Infinity;

  constructor(context: Context, notedKeys: () => number) {
    this.#notedKeys = notedKeys;
    this.#context = context;
  }

  /** Holds the client whose command is being applied, if it is of this node. */
  holdRunning(): void {
    const { running } = this.#context.coordinator;
    if (!(running instanceof Session)) return;
    if (running !== this.#writer) {
      this.#writer = running;
      this.#writes = 0;
    }
    if (++this.#writes < writesMin && running.pending < pendingMin) return;
    this.#lastNoted = Infinity;
    if (running.gate.barrier !== null) return;
    running.gate.barrier = 'indexing';
    this.#sessions.add(running);
    this.#cancel ??= this.#context.clock.schedule(lookMs, this.#look);
  }

  release(): void {
    this.#writer = null;
    if (this.#cancel === null) return;
    this.#cancel();
    this.#cancel = null;
    for (const session of this.#sessions) if (session.gate.barrier === 'indexing') session.resume();
    this.#sessions.clear();
  }

  readonly #look = (): void => {
    const noted = this.#notedKeys();
    if (noted >= this.#lastNoted) return this.release();
    this.#lastNoted = noted;
    this.#cancel = this.#context.clock.schedule(lookMs, this.#look);
  };
}
