import { SeededRandom } from '@kiwi/kernel/testing';
import type { LogIndex, MembershipChange, NodeId, RaftEvent } from '@kiwi/raft-core';
import { CounterPeaks, pastOf, perCounter } from '../age/cluster-age.ts';
import type { AgedCounter, ClusterAge } from '../age/cluster-age.ts';
import type { PendingRequest, SimulatedRequest } from '../application/request.ts';
import { InvariantChecker } from '../check/invariant-checker.ts';
import { violated } from '../check/violation-error.ts';
import type { DiskFaults } from '../disk/disk-faults.ts';
import type { NetworkFaults } from '../network/network-faults.ts';
import { SimulatedNetwork } from '../network/simulated-network.ts';
import { noSnapshotFaults } from '../node/node-options.ts';
import type { SimulatedNode, Volume } from '../node/simulated-node.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { Trace } from '../trace/trace.ts';
import { defaultBehaviour, defaultBounds, defaultTiming, noFaults } from './cluster-options.ts';
import type { SimulatedClusterOptions, SimulationTiming } from './cluster-options.ts';
import { demandEqualStates, describeNodes, isSettled, membersAmong } from './convergence.ts';
import { Roster } from './roster.ts';
import { networkWire, nodeWorld, traceAction } from './world.ts';
import type { WorldAction } from './world.ts';

/**
 * A whole Raft cluster in one thread and in virtual time. Equal options and equal calls give equal
 * runs on every machine. The rules of Raft are checked at every step: `step`, and every method that
 * steps, throws a `ViolationError` if one is broken.
 */
export class SimulatedCluster {
  readonly checker: InvariantChecker;
  readonly trace: Trace;
  readonly timing: SimulationTiming;
  readonly #time = new VirtualTime<WorldAction>();
  readonly #network: SimulatedNetwork;
  readonly #roster: Roster;
  readonly #age: ClusterAge;
  readonly #peaks = new CounterPeaks();
  #events = 0;
  #lastRequestId: number;

  constructor(options: SimulatedClusterOptions) {
    const random = new SeededRandom(options.seed);
    const faults = { ...noFaults, ...options.faults };
    this.trace = new Trace(options.keepTrace ?? false);
    this.timing = { ...defaultTiming, ...options.timing };
    const limits = { ...options.limits };
    const all: SimulatedNode[] = [];
    const ids = Array.from({ length: options.nodes }, (_, position) => `n${position + 1}`);
    const bounds = {
      ...defaultBounds,
      ...(limits.inflightMessagesMax && { inflightMessagesMax: limits.inflightMessagesMax }),
      ...options.bounds,
    };
    const reference = options.snapshots ? options.stateMachine() : null;
    this.checker = new InvariantChecker(all, ids, bounds, reference);
    const age = (this.#age = perCounter((counter) => options.age?.[counter] ?? 0));
    const past = pastOf(age, ids, options.stateMachine);
    if (past.snapshot !== null) this.checker.committed.beginWith(past.snapshot.meta);
    this.#lastRequestId = age.requestId;
    const time = this.#time;
    this.#network = new SimulatedNetwork(
      options.nodes,
      faults.network,
      random.fork(),
      networkWire(time),
    );
    const world = nodeWorld({
      time,
      trace: this.trace,
      checker: this.checker,
      peaks: this.#peaks,
      incarnationOf: (node) => all[node]?.incarnation ?? 0,
      send: (from, to, message) => this.#network.send(from, this.#roster.position(to), message),
      die: (node) => this.#die(`n${node + 1}`),
      startOver: (node) => this.#startOver(this.node(`n${node + 1}`)),
      newRequestId: () => ++this.#lastRequestId,
    });
    this.#roster = new Roster(all, { ...options, timing: this.timing, age }, faults, random, world);
    ids.forEach(() => this.#roster.add(ids, past));
    for (const node of all) node.start();
  }

  /** Virtual milliseconds since the start. */
  get nowMs(): number {
    return this.#time.now;
  }

  /** Events so far: ticks, messages, disk writes, applies and calls. */
  get events(): number {
    return this.#events;
  }

  /**
   * All nodes except those shut down permanently, in order, members or not. Only inspect them;
   * control them through the cluster.
   */
  get nodes(): readonly SimulatedNode[] {
    return this.#roster.present;
  }

  /**
   * The nodes that are members according to the leader, voters and learners; all nodes if there is
   * no leader.
   */
  get members(): readonly SimulatedNode[] {
    return membersAmong(this.nodes, this.leader);
  }

  /** The running leader of the latest term; null if there is none. */
  get leader(): SimulatedNode | null {
    let latest: SimulatedNode | null = null;
    for (const node of this.nodes) {
      if (!node.running || node.role !== 'leader') continue;
      if (latest === null || node.term > latest.term) latest = node;
    }
    return latest;
  }

  /** The highest index that any node has reported as committed. */
  get committedIndex(): LogIndex {
    return this.checker.committed.lastIndex;
  }

  /** The counters that have passed 2^21, 2^31 or 2^32 since the start. */
  get crossedCounters(): readonly AgedCounter[] {
    return this.#peaks.crossedSince(this.#age);
  }

  /** @throws RangeError if there is no such node, or it was shut down */
  node(id: NodeId): SimulatedNode {
    return this.#roster.node(id);
  }

  /** Executes the next event. */
  step(): void {
    const action = this.#time.advance();
    if (action === null) return;
    this.#events += 1;
    this.checker.bounds.scheduled(this.#time.size);
    traceAction(this.trace, this.#time.now, action);
    switch (action.type) {
      case 'node':
        this.#roster.at(action.node)?.act(action.action, action.incarnation);
        return;
      case 'event':
        this.#roster.at(action.node)?.act({ type: 'step', event: action.event });
        return;
      case 'call':
        action.run();
        return;
    }
  }

  /** Executes this many events. */
  run(events: number): void {
    const end = this.#events + events;
    while (this.#events < end && this.#time.size > 0) this.step();
  }

  /** Advances virtual time by this much. Stops before the first event after it. */
  runFor(virtualMs: number): void {
    let over = false;
    this.after(virtualMs, () => (over = true));
    while (!over) this.step();
  }

  /**
   * Steps until the condition holds. Returns false if it does not hold within this much virtual
   * time.
   */
  runUntil(condition: () => boolean, virtualMsMax = 60_000): boolean {
    const end = this.nowMs + virtualMsMax;
    while (!condition()) {
      if (this.nowMs > end || this.#time.size === 0) return false;
      this.step();
    }
    return true;
  }

  /** Calls back after this much virtual time, as a separate event. */
  after(virtualMs: number, run: () => void): void {
    this.#time.schedule(virtualMs, { type: 'call', run });
  }

  /** Proposes one entry, or several that are stored together. The bytes are copied. */
  propose(to: NodeId, data: Uint8Array | readonly Uint8Array[]): SimulatedRequest {
    // Copies, because entries are distinguished by the identity of their bytes.
    const entries = (data instanceof Uint8Array ? [data] : data).map((bytes) => bytes.slice());
    return this.#ask(to, 'propose', { type: 'propose', id: ++this.#lastRequestId, data: entries });
  }

  /**
   * Requests a linearizable read on any node. `query` runs there once the node has applied the read
   * point.
   */
  readIndex(to: NodeId, query: (() => unknown) | null = null): SimulatedRequest {
    return this.#ask(to, 'read', { type: 'readIndex', id: ++this.#lastRequestId }, query);
  }

  /** Tells a leader that `peer` has forwarded the next proposal, as `RaftNode.peerAwaits` does. */
  peerAwaits(at: NodeId, peer: NodeId): void {
    this.node(at).act({ type: 'step', event: { type: 'peerAwaits', peer } });
  }

  /** Asks a leader to transfer its leadership. */
  transferLeadership(from: NodeId, target: NodeId | null = null): SimulatedRequest {
    const id = ++this.#lastRequestId;
    return this.#ask(from, 'transfer', { type: 'transferLeadership', id, target });
  }

  /**
   * Asks a leader to change the members. New members must be nodes of the cluster (see {@link
   * addNode}); their address is their id.
   */
  changeMembership(at: NodeId, change: MembershipChange): SimulatedRequest {
    const id = ++this.#lastRequestId;
    return this.#ask(at, 'membership', { type: 'changeMembership', id, change });
  }

  /**
   * Starts a new node with an unused id. It knows no members and waits to be added by {@link
   * changeMembership}.
   */
  addNode(): NodeId {
    this.#network.addNode();
    const node = this.#roster.add([]);
    this.#note(node.position, 'new');
    node.start();
    return node.id;
  }

  /** Shuts a node down permanently. It stays a member unless it was removed first. */
  shutDown(id: NodeId): void {
    this.#note(this.node(id).position, 'shut down');
    this.crash(id);
    this.#roster.shutDown(id);
  }

  /** Kills a node. Everything that it had not synced to disk is lost. */
  crash(id: NodeId): void {
    const node = this.node(id);
    if (!node.running) return;
    this.#note(node.position, 'crash');
    node.crash();
    this.#network.nodeDown(node.position);
  }

  /** Kills a node, and gives it an empty volume, a former one, or one of `copyVolume`. */
  replaceVolume(id: NodeId, volume?: Volume): void {
    const node = this.node(id);
    this.crash(id);
    node.mount(volume);
    this.#note(
      node.position,
      `mounts ${volume?.isCopy ? 'a copy of ' : ''}${node.volume.directory}`,
    );
  }

  /** Starts a crashed node from its disk. */
  restart(id: NodeId): void {
    const node = this.node(id);
    if (node.running) return;
    this.#note(node.position, 'restart');
    this.#network.nodeUp(node.position);
    node.start();
  }

  /** Pauses a node's process. Its messages wait. */
  pause(id: NodeId): void {
    this.#note(this.node(id).position, 'pause');
    this.node(id).pause();
  }

  /**
   * Pauses a node in the middle of a step, between reading the clock and using the time. Only
   * leases depend on the clock in this way.
   */
  pauseInStep(id: NodeId): void {
    this.#note(this.node(id).position, 'pause in a step');
    this.node(id).pauseInStep();
  }

  resume(id: NodeId): void {
    this.#note(this.node(id).position, 'resume');
    this.node(id).resume();
  }

  /** Cuts every link between the two sides. A node on neither side keeps all its links. */
  partition(one: readonly NodeId[], other: readonly NodeId[]): void {
    this.cut(one, other);
    this.cut(other, one);
  }

  /** Cuts the links in one direction. */
  cut(from: readonly NodeId[], to: readonly NodeId[]): void {
    this.#eachLink(from, to, 'cut', (one, other) => this.#network.block(one, other));
  }

  /** Holds all messages on these links until `heal`. */
  clog(from: readonly NodeId[], to: readonly NodeId[]): void {
    this.#eachLink(from, to, 'clog', (one, other) => this.#network.clog(one, other));
  }

  /** Delays the messages on these links more and more, up to `lagMaxMs`, until `heal`. */
  lag(from: readonly NodeId[], to: readonly NodeId[], lagMaxMs: number): void {
    this.#eachLink(from, to, 'lag', (one, other) => this.#network.lag(one, other, lagMaxMs));
  }

  /**
   * Closes the connection between two nodes. Both are notified, as if the other process had died.
   * The connection opens again at once.
   */
  closeConnection(one: NodeId, other: NodeId): void {
    const first = this.#roster.position(one);
    const second = this.#roster.position(other);
    this.#note(first, `connection to ${other} closes`);
    this.#network.close(first, second);
  }

  /** Opens all links. Crashed and paused nodes stay as they are. */
  heal(): void {
    this.#note(0, 'heal');
    this.#network.heal();
  }

  /** Replaces the fault rates. `noFaults` ends all faults. */
  setFaults(network: NetworkFaults, disk: DiskFaults): void {
    this.#network.faults = network;
    for (const node of this.nodes) node.disk.faults = disk;
  }

  /** Ends all faults and starts every node. Nodes with a failed disk are restarted. */
  recover(): void {
    this.setFaults(noFaults.network, noFaults.disk);
    this.heal();
    for (const node of this.nodes) {
      node.behaviour = { ...defaultBehaviour, tickIntervalMs: node.behaviour.tickIntervalMs };
      node.snapshotFaults = noSnapshotFaults;
      if (node.disk.broken) this.crash(node.id);
      if (node.running) this.resume(node.id);
      else this.restart(node.id);
    }
  }

  /**
   * The time a healthy cluster may take to settle: twenty election timeouts, and 20 ms for each
   * entry in the longest log, because some nodes replicate entries one by one.
   */
  get settleMsMax(): number {
    const longest = Math.max(0, ...this.nodes.map((node) => node.lastIndex - this.#age.index));
    return this.timing.electionTimeoutMaxMs * 20 + longest * 20;
  }

  /**
   * Runs until all running members agree: one leader, equal logs, everything committed and applied,
   * no open request and no membership change in progress. Returns false if this takes too long.
   */
  settle(virtualMsMax: number = this.settleMsMax): boolean {
    return this.runUntil(() => isSettled(this.nodes, this.leader), virtualMsMax);
  }

  /**
   * Works like {@link settle}, but requires all members, and throws a `ViolationError` if they do
   * not settle.
   */
  demandConvergence(virtualMsMax: number = this.settleMsMax): void {
    if (!this.settle(virtualMsMax)) violated('convergence', describeNodes(this.nodes));
    demandEqualStates(this.members);
  }

  /** A crash caused by the process itself. The process restarts soon. */
  #die(id: NodeId): void {
    this.crash(id);
    this.after(this.timing.heartbeatIntervalMs, () => {
      if (this.nodes.some((node) => node.id === id)) this.restart(id);
    });
  }

  #startOver({ id, volume }: SimulatedNode): void {
    if (!volume.isCopy) violated('status-consistent', `${id} takes its volume for an old copy`);
    this.after(0, () => {
      this.replaceVolume(id);
      this.restart(id);
    });
  }

  #ask(
    to: NodeId,
    kind: PendingRequest['kind'],
    event: Extract<RaftEvent, { id: number }>,
    query: PendingRequest['query'] = null,
  ): SimulatedRequest {
    const node = this.node(to);
    const request: PendingRequest = {
      id: event.id,
      node: to,
      kind,
      askedAtMs: this.nowMs,
      outcome: null,
      data: event.type === 'propose' ? event.data : [],
      readFloor: this.checker.requests.readFloor,
      query,
      answered: false,
      place: null,
      results: [],
    };
    this.trace.record(3, this.nowMs, node.position, event.id);
    this.trace.text(`${this.nowMs.toFixed(3)} ${to} asked: ${event.type} ${event.id}`);
    node.ask(request, event);
    return request;
  }

  #eachLink(
    sources: readonly NodeId[],
    targets: readonly NodeId[],
    name: string,
    change: (from: number, to: number) => void,
  ): void {
    for (const source of sources) {
      for (const target of targets) {
        if (source === target) continue;
        const from = this.#roster.position(source);
        this.#note(from, `${name} to ${target}`);
        change(from, this.#roster.position(target));
      }
    }
  }

  #note(position: number, text: string): void {
    this.trace.record(4, this.#time.now, position, text.length);
    this.trace.text(`${this.#time.now.toFixed(3)} n${position + 1} ${text}`);
  }
}
