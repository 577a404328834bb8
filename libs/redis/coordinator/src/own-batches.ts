import type { FrameSource, Incarnation, LocalBatches } from '@kiwi/state-machine';
import type { BlockedOperations } from './blocking/blocked-operations.ts';
import type { CoordinatorComponents } from './coordinator-components.ts';
import type { CoordinatorClient } from './operations/client.ts';
import { OwnFrames } from './operations/own-frames.ts';

/** Gives the state machine the batches of this node, so that applying them answers the clients. */
export class OwnBatches implements LocalBatches {
  readonly node: number;
  readonly incarnation: number;
  readonly #components: () => CoordinatorComponents;
  /** The batch that is being applied, or has paused. */
  #unfinished: OwnFrames | null = null;

  /** @param components they are built later, because their state machine needs this object */
  constructor({ node, incarnation }: Incarnation, components: () => CoordinatorComponents) {
    this.node = node;
    this.incarnation = incarnation;
    this.#components = components;
  }

  get waiting(): BlockedOperations {
    return this.#components().waitingCommands.blocked;
  }

  /** The client whose command is being applied, or has paused. */
  get client(): CoordinatorClient | undefined {
    return this.#unfinished?.client;
  }

  framesOf(sequence: number): FrameSource {
    const components = this.#components();
    const { clock, observer, reads, statistics, turn, window, writes } = components;
    const batch = writes.applied(sequence);
    reads.runBefore(batch.readsBefore);
    const beganMs = clock.now();
    return (this.#unfinished = new OwnFrames(components, batch, () => {
      const now = clock.now();
      this.#unfinished = null;
      statistics.batchApplied(batch);
      observer?.writeBatch(batch.operations.length, now - batch.formedMs);
      window.applied(batch.operations.length, now - beganMs);
      writes.progressed(now);
      turn.schedule();
    }));
  }

  gap(): void {
    this.#components().writes.sendAgain();
  }

  /** A snapshot has replaced the state, so the rest of a paused batch gets no replies here. */
  failUnfinished(): void {
    this.#components().timeOuts.failOperations(this.#unfinished?.unanswered() ?? []);
    this.#unfinished = null;
  }
}
