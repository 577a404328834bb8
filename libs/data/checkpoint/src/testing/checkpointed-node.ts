import { CommandTable, dataCommands } from '@kiwi/commands';
import { silentLogger } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import { KiwiStateMachine } from '@kiwi/state-machine';
import type { CheckpointFiles } from '../checkpoint-files.ts';
import { CheckpointStore } from '../checkpoint-store.ts';

/**
 * The parts of a node that specs need: keyspace, state machine, and a checkpoint store over these
 * files.
 */
export class CheckpointedNode {
  readonly keyspace = new Keyspace();
  readonly stateMachine: KiwiStateMachine;
  readonly store: CheckpointStore;
  /** Number of times the state was replaced outside `apply`. */
  replaced = 0;
  /** Number of times the store requested a checkpoint to repair a damaged one. */
  damaged = 0;
  /** Whether a peer's state fits into memory in addition to the current one. */
  hasRoom = true;
  /** Why the state in memory is lost; null if it is not. */
  stateLost: unknown = null;
  /** The events of the warnings that the store has logged. */
  readonly warnings: string[] = [];
  readonly #turns: (() => void)[] = [];
  #now = 0;

  /**
   * @param stepMs time that passes with each reading of the clock; longer steps make shorter slices
   */
  constructor(files: CheckpointFiles, stepMs = 0.23) {
    const { keyspace } = this;
    this.stateMachine = new KiwiStateMachine({
      keyspace,
      commands: new CommandTable(dataCommands),
      // This node forms no batches.
    });
    this.store = new CheckpointStore({
      files,
      release: '1.0.0',
      keyspace,
      stateMachine: this.stateMachine,
      now: () => (this.#now += stepMs),
      wallClock: () => 1_700_000_000_000 + this.#now,
      nextTurn: () => new Promise((resolve) => this.#turns.push(resolve)),
      onReplaced: () => void this.replaced++,
      requestSave: () => Promise.resolve(this.damaged++),
      logger: { ...silentLogger, warn: (event) => void this.warnings.push(event) },
      memory: {
        hasRoomFor: () => this.hasRoom,
        stateLost: (error) => void (this.stateLost = error),
      },
    });
  }

  /** Whether the store waits for its next turn. */
  get rests(): boolean {
    return this.#turns.length > 0;
  }

  /** Lets the store work until its next rest or its end. */
  async turn(): Promise<void> {
    for (const resolve of this.#turns.splice(0)) resolve();
    await settled();
  }

  /** Lets the store work until this is done. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let done = false;
    const mark = (): void => void (done = true);
    work.then(mark, mark);
    while (!done) await this.turn();
    return work;
  }
}

/** Resolves after all promises have settled that depend only on each other. */
export function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
