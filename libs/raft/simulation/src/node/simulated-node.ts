import { isControlMessage } from '@kiwi/raft-core';
import type {
  DirectoryId,
  LogIndex,
  Membership,
  NodeId,
  RaftEvent,
  RaftStatus,
  Role,
  SnapshotMeta,
  Term,
} from '@kiwi/raft-core';
import type { PendingRequest } from '../application/request.ts';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import { ViolationError } from '../check/violation-error.ts';
import type { DiskFaults } from '../disk/disk-faults.ts';
import { SimulatedDisk } from '../disk/simulated-disk.ts';
import { SimulatedSnapshotStore } from '../disk/simulated-snapshot-store.ts';
import type {
  DriverBehaviour,
  NodeAction,
  NodeOptions,
  SnapshotBehaviour,
} from './node-options.ts';
import { restoredState } from './simulated-core.ts';
import type { SimulatedCore } from './simulated-core.ts';
import { SimulatedProcess } from './simulated-process.ts';
import type { RunningNode } from './simulated-process.ts';
import { noSnapshotFaults } from './node-options.ts';

/** The source of an action. Actions from one source keep their order. */
function laneOf(action: NodeAction): string {
  if (action.type !== 'step') return action.type;
  const { event } = action;
  if (event.type === 'message') {
    return `${event.from} ${isControlMessage(event.message) ? 'control' : 'data'}`;
  }
  return event.type === 'propose' || event.type === 'readIndex' ? 'clients' : event.type;
}

/** A directory with all that a node stores. */
export interface Volume {
  readonly directory: DirectoryId;
  readonly disk: SimulatedDisk;
  readonly snapshotStore: SimulatedSnapshotStore;
  /** Whether it is a copy of a volume that has gone on since. */
  readonly isCopy: boolean;
}

/** One node, member or not: its disk, its clock, and the successive runs of its process. */
export class SimulatedNode implements RunningNode {
  readonly id: NodeId;
  readonly position: number;
  /** Every volume that it has had, with the present one last. */
  readonly volumes: Volume[] = [];
  /** Can change while the node runs. */
  snapshotFaults: Pick<SnapshotBehaviour, 'failureRate' | 'crashRate'>;
  /** Can change while the node runs. */
  behaviour: DriverBehaviour;
  readonly #options: NodeOptions;
  #run: SimulatedProcess | null = null;
  #lastCore: SimulatedCore | null = null;
  #incarnation = 0;
  #paused = false;
  #deferred: NodeAction[] = [];
  #stallInNextStep = false;
  /** The event for which the clock was read before the process stalled. */
  #stalled: RaftEvent | null = null;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.id = options.id;
    this.position = options.position;
    this.behaviour = options.behaviour;
    this.snapshotFaults = options.snapshots ?? noSnapshotFaults;
    this.volumes.push(this.#newVolume(options.diskFaults));
    const { past } = options;
    if (past !== null) this.disk.preload(past.hardState, past.snapshot?.meta ?? null);
    if (past?.snapshot) {
      this.snapshotStore.begin(past.snapshot);
      this.snapshotStore.complete();
    }
  }

  get volume(): Volume {
    return this.volumes.at(-1) as Volume;
  }

  get disk(): SimulatedDisk {
    return this.volume.disk;
  }

  get snapshotStore(): SimulatedSnapshotStore {
    return this.volume.snapshotStore;
  }

  /** What a snapshot of the device would hold now. */
  copyVolume(): Volume {
    const { disk, snapshotStore } = this.#newVolume(this.disk.faults);
    const { newest } = this.snapshotStore;
    disk.copyFrom(this.disk);
    if (newest !== null) snapshotStore.begin(newest);
    snapshotStore.complete();
    return { directory: this.volume.directory, disk, snapshotStore, isCopy: true };
  }

  /** Gives a stopped node another volume, by default an empty one. */
  mount(volume = this.#newVolume(this.disk.faults)): void {
    if (this.#run !== null) throw new Error(`${this.id} is running`);
    volume.disk.faults = this.disk.faults;
    this.volumes.push(volume);
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  get running(): boolean {
    return this.#run !== null;
  }

  get paused(): boolean {
    return this.#paused;
  }

  get role(): Role {
    return this.#lastCore?.role ?? 'follower';
  }

  get term(): Term {
    return this.#lastCore?.term ?? 0;
  }

  get leader(): NodeId | null {
    return this.#run?.core.leader ?? null;
  }

  /** The members according to the core; null if the node was never started. */
  get membership(): Membership | null {
    return this.#lastCore?.membership ?? null;
  }

  get membershipIndex(): LogIndex {
    return this.#lastCore?.membershipIndex ?? 0;
  }

  get isDiskSlow(): boolean {
    return this.#lastCore?.status.isDiskSlow === true;
  }

  /** Whether the node would answer a read by its lease now, according to its own clock. */
  get holdsLease(): boolean {
    const { clock, world } = this.#options;
    return this.#run?.core.holdsLeaseAt(clock.read(world.nowMs)) ?? false;
  }

  get lastIndex(): LogIndex {
    return this.#lastCore?.lastIndex ?? 0;
  }

  get commitIndex(): LogIndex {
    return this.#run?.commitIndex ?? 0;
  }

  get appliedIndex(): LogIndex {
    return this.#run?.appliedIndex ?? 0;
  }

  /** Metadata of the newest durable snapshot. */
  get snapshot(): SnapshotMeta | null {
    return this.snapshotStore.newest?.meta ?? null;
  }

  /** Whether no snapshot is being saved, sent or received. */
  get snapshotsIdle(): boolean {
    return this.#run?.snapshotsIdle ?? true;
  }

  get status(): RaftStatus | null {
    return this.#run?.core.status ?? null;
  }

  /** The state machine of the current run; null while the node is down. */
  get stateMachine(): SimulatedStateMachine | null {
    return this.#run?.stateMachine ?? null;
  }

  get openRequests(): readonly PendingRequest[] {
    return this.#run?.requests.openRequests ?? [];
  }

  /** Starts the process from the data on disk. */
  start(): void {
    if (this.#run !== null) throw new Error(`${this.id} is running`);
    const { random, world } = this.#options;
    this.#incarnation += 1;
    this.#lastCore = this.#restore();
    this.#run = new SimulatedProcess(this, this.#lastCore, this.#options);
    world.checker.restored(this);
    const { snapshot } = this;
    if (snapshot !== null) {
      const digest = this.#run.stateMachine.digest?.() ?? null;
      world.checker.snapshots.loaded(this, snapshot, digest);
    }
    // Processes do not start in step. If coarse ticks coincided, their elections would tie again
    // and again.
    const phaseMs = random.between(0, this.behaviour.tickIntervalMs);
    world.schedule(phaseMs, this.position, { type: 'tick' });
  }

  /** Kills the process. Everything that is not on disk is lost. */
  crash(): void {
    this.#run?.requests.abandon();
    this.#run = null;
    this.#paused = false;
    this.#stallInNextStep = false;
    this.#stalled = null;
    this.#deferred = [];
    this.disk.crash();
    this.snapshotStore.crash();
  }

  /**
   * Pauses the process (SIGSTOP, a long garbage collection). Nothing is lost, but everything is
   * late.
   */
  pause(): void {
    if (this.#run !== null) this.#paused = true;
  }

  /**
   * Works like {@link pause}, but in the middle of the next step: after it reads the clock and
   * before it uses the time.
   */
  pauseInStep(): void {
    if (this.#run !== null) this.#stallInNextStep = true;
  }

  resume(): void {
    this.#stallInNextStep = false;
    if (!this.#paused) return;
    this.#paused = false;
    const stalled = this.#stalled;
    this.#stalled = null;
    if (stalled !== null) this.#run?.step(stalled);
    const deferred = this.#deferred;
    this.#deferred = [];
    // Each connection keeps its order, but a resumed process may read the connections in any order.
    const delays = new Map<string, number>();
    const { world, random } = this.#options;
    for (const action of deferred) {
      const lane = laneOf(action);
      const delayMs = delays.getOrInsertComputed(lane, () => random.exponential(1));
      world.schedule(delayMs, this.position, action);
    }
  }

  /** Passes a client's request to the core. */
  ask(request: PendingRequest, event: RaftEvent): void {
    if (this.#run === null) {
      request.outcome = { type: 'notLeader', leader: null };
      this.#options.world.checker.requests.refused(this, request);
      return;
    }
    this.#run.ask(request);
    this.act({ type: 'step', event });
  }

  /**
   * Executes an action that was scheduled for this run of the node. With `incarnation`, it is
   * dropped if another run has started since.
   */
  act(action: NodeAction, incarnation: number = this.#incarnation): void {
    const run = this.#run;
    if (run === null || incarnation !== this.#incarnation) return;
    if (action.type === 'writeDone') {
      // The disk continues while the process is paused. The process is notified later.
      this.act({ type: 'step', event: this.disk.complete() });
      return;
    }
    if (this.#paused) {
      this.#deferred.push(action);
      return;
    }
    switch (action.type) {
      case 'tick':
        run.tick();
        return;
      case 'step':
        this.#step(run, action.event);
        return;
      case 'apply':
        run.apply(action.fromDisk);
        return;
      case 'snapshot':
        action.run();
        return;
    }
  }

  #newVolume(faults: DiskFaults): Volume {
    const { world, position, random } = this.#options;
    const disk = new SimulatedDisk(
      faults,
      random,
      () => world.nowMs,
      (delayMs) => world.schedule(delayMs, position, { type: 'writeDone' }),
    );
    const directory = (position + 1) * 1_000_000 + this.volumes.length;
    return { directory, disk, snapshotStore: new SimulatedSnapshotStore(random), isCopy: false };
  }

  #restore(): SimulatedCore {
    const { membership, random, coreFactory, recordsDirectories } = this.#options;
    const ownDirectory = recordsDirectories && { id: this.volume.directory };
    const config = { ...this.#options.config, ...(ownDirectory && { ownDirectory }) };
    const { clockMs: awakeMs, round, ticket, transfer } = this.#options.age;
    const counters = { awakeMs, round, ticket, transfer };
    const stored = { ...restoredState(this.disk, this.snapshot, membership), counters };
    try {
      return coreFactory(config, stored, random.fork());
    } catch (cause) {
      const text = cause instanceof Error ? cause.message : String(cause);
      throw new ViolationError('core-threw', `${this.id} at its start: ${text}`, { cause });
    }
  }

  #step(run: SimulatedProcess, event: RaftEvent): void {
    if (event.type === 'persisted') {
      run.persisted(event);
      return;
    }
    const timed = this.#timed(event);
    if (this.#stallInNextStep && timed !== event) {
      this.#stallInNextStep = false;
      this.#paused = true;
      this.#stalled = timed;
      return;
    }
    run.step(timed);
  }

  /** With leases, events that a lease may answer carry the time, as in `RaftNode`. */
  #timed(event: RaftEvent): RaftEvent {
    const { config, clock, world } = this.#options;
    if (config.leaseReads === null) return event;
    if (event.type !== 'message' && event.type !== 'readIndex') return event;
    return { ...event, now: clock.read(world.nowMs) };
  }
}
