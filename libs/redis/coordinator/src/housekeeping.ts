import { onSharedTimer } from '@kiwi/kernel';
import type { CoordinatorComponents } from './coordinator-components.ts';

const housekeepingMs = 100;

/** Periodic work, ten times a second, whether or not operations arrive. */
export class Housekeeping {
  readonly #host: CoordinatorComponents;
  #cancel: () => void = () => undefined;

  constructor(host: CoordinatorComponents) {
    this.#host = host;
  }

  start(): void {
    // The coordinator shares this clock with the rest of the node, so that they wake up together.
    this.#cancel = onSharedTimer(this.#host.outerClock, housekeepingMs, () => {
      this.#run();
      if (this.#host.consensus.isStopped) this.stop();
    });
  }

  stop(): void {
    this.#cancel();
  }

  #run(): void {
    const { consensus, timeOuts, largeCommands, writes, turn, memory, clocks, log } = this.#host;
    timeOuts.expire();
    this.#host.longScripts.refresh();
    this.#host.scriptsInFlight.refresh();
    this.#host.skipping.refresh();
    this.#host.comparison.refresh();
    this.#host.flow.refresh();
    this.#host.standbys.refresh();
    writes.refresh();
    // The leader, or the queue to it, may have room again for rejected batches.
    if (!writes.idle) turn.schedule();
    clocks.refresh();
    this.#host.distance.refresh(!writes.idle);
    this.#host.expiry.refresh();
    // Only `apply` may complete the changes of an entry, because that can meet a damaged disk.
    if (!this.#host.stateMachine.isPaused) this.#host.keyspace.tidy();
    memory.refresh();
    log.submitLate();
    this.#endWaitsOfTheDead();
    this.#host.handOvers.refresh();
    this.#host.rollCall.refresh();
    this.#checkIncarnation();
    if (!consensus.isLeader) return this.#host.enabling.askForLimits();
    largeCommands.abortLost(consensus.raft.status.peers);
    if (consensus.suspension !== null) return;
    this.#host.enabling.refresh();
    this.#host.naming.refresh();
    if (consensus.isFrozen) return;
    this.#host.subscribers.refresh();
    this.#host.forgetting.refresh();
  }

  #endWaitsOfTheDead(): void {
    const { consensus, stateMachine, waitingCommands, openBatches, limits } = this.#host;
    if (stateMachine.waiters.size === 0 || consensus.leader === null) return;
    if (this.#isLogIdle && waitingCommands.hasEarlierIncarnation) openBatches.requestTick(0);
    if (!consensus.isLeader) return;
    waitingCommands.giveUpLostNodes(consensus.raft.status.peers, limits.lostNodeMs);
  }

  #checkIncarnation(): void {
    const { run, stateMachine, onSuperseded } = this.#host;
    const known = stateMachine.origins.lastIncarnation(run.node);
    if (known > run.incarnation) onSuperseded?.(known);
  }

  /** Whether none of this node's batches are in flight. */
  get #isLogIdle(): boolean {
    return this.#host.writes.idle && this.#host.openBatches.batch === null;
  }
}
