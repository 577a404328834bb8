import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { SimulatedDisk } from '@kiwi/checkpoint-storage/testing';
import type { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { MemoryLogStorage, RaftNode } from '@kiwi/raft-core';
import type { Member, MemoryNetwork, StateMachine } from '@kiwi/raft-core';
import { Replica } from '@kiwi/replica';
import type { PeerChannel } from '@kiwi/replica';
import { logFeatures } from '@kiwi/state-machine';
import { commandTable } from './replica-client.ts';
import { SimulatedProcess } from './simulated-process.ts';
import { slowFileSystem } from './slow-file-system.ts';

/** Unix ms when virtual time begins. */
const epochMs = 1_800_000_000_000;
/** So small that nodes that were away receive a checkpoint. */
const snapshotLimits = { logBytes: 1500, trailingBytes: 300 };

/** Deletes one due key per batch, so that keys stay hidden by the clock before they are deleted. */
class SlowlyExpiringKeyspace extends Keyspace {
  override expireDue(limit: number): number {
    return super.expireDue(Math.ceil(limit / 500));
  }
}

export interface ClockNodeOptions {
  readonly id: string;
  readonly members: readonly Member[];
  readonly network: MemoryNetwork;
  readonly peers: (process: SimulatedProcess) => PeerChannel;
  readonly clock: ManualClock;
  readonly random: SeededRandom;
  /** Log features of the other members. Default: all. */
  readonly logFeatures?: readonly string[];
  /** Replaces the state machine that consensus applies entries to. */
  readonly stateMachineOf?: (replica: Replica, keyspace: Keyspace) => StateMachine;
}

export interface ClockNodeRun {
  readonly process: SimulatedProcess;
  readonly replica: Replica;
  readonly raft: RaftNode;
  readonly keyspace: Keyspace;
  readonly checkpoints: CheckpointStore;
}

/**
 * A node with its own wall clock. Replica, consensus and checkpoints are real; time, network and
 * disks are simulated.
 */
export class ClockNode {
  readonly id: string;
  /** How far its wall clock is from true time, in ms. */
  skewMs = 0;
  readonly #options: ClockNodeOptions;
  readonly #disk = new SimulatedDisk();
  readonly #log = new MemoryLogStorage();
  #run: ClockNodeRun | null = null;
  #incarnation = 0;
  #turns = 0;

  constructor(options: ClockNodeOptions) {
    this.id = options.id;
    this.#options = options;
    options.clock.holdWhile(() => this.#turns > 0);
  }

  /** Null while it is down. */
  get run(): ClockNodeRun | null {
    return this.#run;
  }

  async start(): Promise<void> {
    const { id, members, clock, random, network, peers, stateMachineOf } = this.#options;
    const process = new SimulatedProcess();
    const wallClock = (): number => epochMs + clock.now() + this.skewMs;
    const keyspace = new SlowlyExpiringKeyspace();
    const replica = new Replica({
      node: Number(id),
      incarnation: ++this.#incarnation,
      keyspace,
      commands: commandTable,
      peers: peers(process),
      logFeaturesOf: () => this.#options.logFeatures ?? logFeatures,
      clock,
      wallClock,
      random: () => random.next(),
      atEndOfTurn: (task) => {
        this.#turns++;
        setImmediate(() => {
          this.#turns--;
          task();
        });
      },
    });
    const files = await CheckpointStorage.open({
      directory: '/data',
      release: 'spec',
      fileSystem: slowFileSystem(this.#disk, process, clock, random, () => 0),
    });
    const checkpoints = new CheckpointStore({
      files,
      release: 'spec',
      keyspace,
      stateMachine: replica.stateMachine,
      now: () => clock.now(),
      wallClock,
      nextTurn: () => clock.sleep(1),
      onReplaced: () => replica.stateReplaced(),
    });
    const raft = new RaftNode({
      id,
      members,
      clock,
      random: random.fork(),
      storage: this.#log,
      transport: network.transport(id),
      stateMachine: stateMachineOf?.(replica, keyspace) ?? replica.stateMachine,
      snapshots: { store: checkpoints, ...snapshotLimits },
      heartbeatIntervalMs: 50,
      electionTimeoutMinMs: 150,
      electionTimeoutMaxMs: 300,
      readStamp: () => replica.readStamp(),
    });
    replica.start(raft);
    await raft.start();
    this.#run = { process, replica, raft, keyspace, checkpoints };
  }

  /** Ends the process without a clean stop. Its disk keeps its content. */
  async crash(): Promise<void> {
    const run = this.#run;
    if (run === null) return;
    this.#run = null;
    run.process.kill();
    await Promise.all([run.raft.stop(), run.replica.stop(0)]);
  }
}
