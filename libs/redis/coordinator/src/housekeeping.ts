import { onSharedTimer } from '@kiwi/kernel';
import type { CoordinatorComponents } from './coordinator-components.ts';

const awakeIntervalMs = 100;
const asleepIntervalMs = 1_000;
/** Some duties finish a few runs after their cause, so sleep begins after this many idle runs. */
const idleRunsMin = 20;

/**
 * Periodic work, ten times a second. A node without peers and without work sleeps, and then runs it
 * once a second. The heartbeats of peers would wake a member anyway.
 */
export class Housekeeping {
  readonly #host: CoordinatorComponents;
  #cancel: () => void = () => undefined;
  #isAsleep = false;
  #idleRuns = 0;

  constructor(host: CoordinatorComponents) {
    this.#host = host;
  }

  start(): void {
    this.#runEvery(awakeIntervalMs);
  }

  stop(): void {
    this.#isAsleep = false;
    this.#cancel();
  }

  /** Call it whenever something happens that may cause periodic work. */
  wake(): void {
    this.#idleRuns = 0;
    if (!this.#isAsleep) return;
    this.#host.timeOuts.timeoutPolicy.skipIdleTime();
    this.#runEvery(awakeIntervalMs);
  }

  #runEvery(intervalMs: number): void {
    this.#cancel();
    this.#isAsleep = intervalMs === asleepIntervalMs;
    // The coordinator shares this clock with the rest of the node, so that they wake up together.
    this.#cancel = onSharedTimer(this.#host.outerClock, intervalMs, () => {
      if (this.#isAsleep) this.#host.timeOuts.timeoutPolicy.skipIdleTime();
      this.#run();
      if (this.#host.consensus.isStopped) this.stop();
      else if (this.#hasWork) this.wake();
      else if (++this.#idleRuns === idleRunsMin) this.#runEvery(asleepIntervalMs);
    });
  }

  get #hasWork(): boolean {
    const { consensus, memory, reads, stateMachine, expiry } = this.#host;
    if (!consensus.isAlone || !consensus.isLeader || consensus.suspension !== null) return true;
    if (!this.#isLogIdle || !reads.idle || stateMachine.isPaused) return true;
    return memory.isOverloaded || memory.isFull || expiry.isDueWithin(2 * asleepIntervalMs);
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
    if (!this.#host.stateMachine.isPaused && this.#host.keyspace.tidy()) this.wake();
    memory.refresh();
    log.submitLate();
    this.#endWaitsOfTheDead();
    this.#host.handOvers.refresh();
    this.#host.rollCall.refresh();
    this.#checkIncarnation();
    if (!consensus.isLeader) return this.#host.enabling.askForLimits();
    largeCommands.abortLost(consensus.raft.status.peers);
    if (consensus.suspension !== null || !clocks.members.isKnown) return;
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
