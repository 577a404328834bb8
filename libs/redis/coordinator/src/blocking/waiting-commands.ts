/**
 * A command that may wait, such as BLPOP, waits in the replicated state (`Waiters` in
 * `@kiwi/state-machine`). This file takes the start and the end of each wait through the log.
 *
 * Steps:
 *
 * 1. The command gets a number and goes into the log. Where it is applied, it either finds its data
 *    and replies, or becomes a waiter on every node. `BlockedOperations` has its client.
 * 2. The entry that brings an element also serves the first waiter, on every node alike, if the
 *    waiter's home has just shown that it is alive (`RollCall`). Otherwise it reserves the element,
 *    and the waiter's node takes it with an entry of its own.
 * 3. A time-out, CLIENT UNBLOCK or a closed connection only submits the end of the wait. Whichever
 *    of element and end comes first in the log decides the reply.
 * 4. If the log has not decided `waitGraceMs` after the time-out, or the node has had no leader for
 *    `requestTimeoutMs`, the client gets an error. An heir takes its place, as it does for a closed
 *    connection.
 * 5. The leader ends all waits of a node that has been silent for `lostNodeMs`, which frees their
 *    reservations. If that node is alive, it submits them again, with their first deadline and with
 *    `$` resolved.
 *
 * Invariants:
 *
 * - Only an entry begins, serves or ends a wait, so all nodes agree on who gets an element.
 * - A client is told that nothing was found only after the log has ended its wait.
 * - A client gets one reply. What an heir takes, or a command whose reply a snapshot has skipped,
 *   returns to its key (`HandOvers`). Only a crash between a take and its reply loses an element.
 * - No wait outlives its client for long: the end is submitted until the log has it, and the first
 *   batch of a node's next incarnation ends the waits of the earlier one.
 */
import { waitTimeoutOf } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { PeerStatus } from '@kiwi/raft-core';
import { encodeCommand } from '@kiwi/resp-protocol';
import { blockFrame, goneFrame, takeFrame, timeOutFrame, unblockFrame } from '@kiwi/state-machine';
import type { BlockOutcome, Incarnation, Pop, RewindableReply, Taken } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { AnsweredClients } from '../operations/answered-clients.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import type { Operation } from '../operations/operation.ts';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';
import { BlockedOperations, newHeir } from './blocked-operations.ts';
import type { BlockingOperation } from './blocked-operations.ts';
import type { HandOvers } from './hand-overs.ts';
import type { TimeoutPolicy } from './timeout-policy.ts';

type Ending = (reply: RewindableReply) => void;

/** A command that was submitted to the log and may have to be answered before it is applied. */
interface Submitted {
  readonly operation: Operation;
  /** The time is in monotonic ms. */
  readonly answerByMs: number;
}

export interface WaitingCommandsHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'serialsFrom'
> {
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly limits: Pick<CoordinatorLimits, 'requestTimeoutMs' | 'waitGraceMs' | 'lostNodeMs'>;
  readonly log: LogSubmitter;
  readonly answered: AnsweredClients;
  readonly handOvers: HandOvers;
}

export class WaitingCommands {
  /** The commands that currently wait. */
  readonly blocked: BlockedOperations;
  readonly #host: WaitingCommandsHost;
  /** How long after its time-out a client waits for the log at most. */
  readonly #graceMs: number;
  #lastId: number;
  /** Submitted commands that time out earlier than other requests. */
  readonly #submitted = new Map<number, Submitted>();
  /** The number of each client's current or last command that may wait. */
  readonly #idOf = new WeakMap<CoordinatorClient, number>();

  constructor(host: WaitingCommandsHost) {
    this.#host = host;
    this.#lastId = host.serialsFrom ?? 0;
    this.#graceMs = Math.min(host.limits.waitGraceMs, host.limits.requestTimeoutMs);
    this.blocked = new BlockedOperations({
      clock: host.clock,
      graceMs: this.#graceMs,
      lostNodeMs: host.limits.lostNodeMs,
      endWait: (id, ending) => this.#end(id, ending),
      timeOut: (id) => this.#timeOut(id),
      take: (id) => this.#take(id),
      answered: (client, taken) => this.#answered(client, taken),
      submitAgain: (operation) => this.#submitAgain(operation),
    });
  }

  submit(
    client: CoordinatorClient,
    command: DataCommand,
    args: readonly string[],
    db: number,
    frame: Buffer,
  ): void {
    const submittedMs = this.#host.clock.now();
    const id = ++this.#lastId;
    this.#submit({ id, client, command, args, db, submittedMs, isRepeated: false }, frame);
  }

  /**
   * Answers the clients whose waits should have ended by now. Returns the submitted commands that
   * must be answered before they are applied, because their clients wait for nothing else.
   */
  takeOverdue(timeoutPolicy: TimeoutPolicy): ReadonlySet<Operation> {
    // The grace is for the log, so it does not run while a slow command holds that up.
    const nowMs = timeoutPolicy.ago(this.#graceMs) + this.#graceMs;
    this.blocked.answerOverdue(nowMs);
    const overdue = new Set<Operation>();
    for (const [id, { operation, answerByMs }] of this.#submitted) {
      if (answerByMs > nowMs || operation.client.pending > 1) continue;
      this.#submitted.delete(id);
      overdue.add(operation);
    }
    return overdue;
  }

  /**
   * Ends another client's wait on behalf of `client`, which gets 1, or 0 when the other client does
   * not wait.
   */
  unblockFor(client: CoordinatorClient, blocked: CoordinatorClient, ending: Ending): void {
    const id = this.#idOf.get(blocked) ?? 0;
    const unblock = unblockFrame.of({ id }, 0, (hasEnded, reply) => {
      if (hasEnded) this.#answer(id, ending);
      reply?.integer(hasEnded ? 1 : 0);
    });
    this.#host.log.submit(client, [unblock]);
  }

  /**
   * Call it after a snapshot has replaced the state. Ends the waits that the state does not
   * contain, with an error. Also ends waits that only the other nodes know, because they began in
   * the skipped entries. Their clients have been answered, so otherwise nobody would end them, and
   * they would remove data much later.
   */
  stateReplaced(line: string): void {
    const { run, stateMachine } = this.#host;
    const { waiters } = stateMachine;
    this.blocked.keepOnly((id) => waiters.find(run, id) !== undefined, line);
    for (const { node, incarnation, id, reservation } of waiters.list()) {
      if (node !== run.node || incarnation !== run.incarnation) continue;
      if (!this.blocked.has(id)) this.#end(id, () => undefined);
      else if (reservation !== undefined) this.blocked.reserved(id);
    }
  }

  /**
   * Whether commands wait for clients of an earlier incarnation of this node. They must not remove
   * any data, so the first batch of this incarnation ends them.
   */
  get hasEarlierIncarnation(): boolean {
    const { run, stateMachine } = this.#host;
    const { origins, waiters } = stateMachine;
    if (waiters.size === 0 || origins.lastSequence(run.node, run.incarnation) > 0) return false;
    return waiters.runs().some(({ node }) => node === run.node);
  }

  /**
   * On the leader, ends the waits for clients of nodes that have been silent for `lostNodeMs`, so
   * that their reservations go to other clients.
   */
  giveUpLostNodes(peers: readonly PeerStatus[], lostNodeMs: number): void {
    const { waiters } = this.#host.stateMachine;
    for (const run of waiters.runs()) {
      if (run.node === this.#host.run.node) continue;
      const peer = peers.find(({ id }) => id === String(run.node));
      if (peer !== undefined && peer.lastContactMs <= lostNodeMs) continue;
      this.#host.log.submitOwn([goneFrame.of(run)]);
    }
  }

  #submit(blocking: BlockingOperation, frame: Buffer): void {
    const { id, client, command, args, db } = blocking;
    this.#idOf.set(client, id);
    const block = blockFrame.of({ id, pop: this.#popOf(blocking) }, db, (outcome, reply) =>
      this.#ran(blocking, outcome, reply === null || client.closed === true ? newHeir() : client),
    );
    const operation = this.#host.log.submit(client, [block, { command, args, db, frame }], {
      onlyReads: !command.flags.includes('write'),
      isWaiting: () => this.blocked.has(id),
    });
    if (operation !== null) this.#limitWait(blocking, operation);
  }

  /** The command has run for the first time. */
  #ran(blocking: BlockingOperation, outcome: BlockOutcome, taker: CoordinatorClient): void {
    this.#submitted.delete(blocking.id);
    if (outcome.waiter === null) {
      if (outcome.taken !== null) this.#host.handOvers.add(taker, outcome.taken);
      return;
    }
    // The wait may be submitted again, when an argument such as `$` would mean something else.
    const resolved = outcome.waiter.args;
    this.blocked.add({ ...blocking, args: resolved, client: taker }, outcome.timeoutMs);
    taker.waitBegan?.(resolved);
    if (outcome.waiter.reservation !== undefined) this.blocked.reserved(blocking.id);
  }

  #limitWait({ id, command, args, submittedMs }: BlockingOperation, operation: Operation): void {
    const { clock, limits } = this.#host;
    const timeoutMs = waitTimeoutOf(command, args);
    if (timeoutMs === null) return;
    const answerByMs = submittedMs + timeoutMs + this.#graceMs;
    if (answerByMs >= clock.now() + limits.requestTimeoutMs) return;
    this.#submitted.set(id, { operation, answerByMs });
  }

  /** The other nodes have ended the command's wait, but its client still waits. */
  #submitAgain(operation: BlockingOperation): void {
    operation.client.pending--;
    const again = { ...operation, id: ++this.#lastId, isRepeated: true };
    this.#submit(again, encodeCommand([...operation.args]));
  }

  #answered(client: CoordinatorClient, taken: Taken | null): void {
    if (taken !== null) this.#host.handOvers.add(client, taken);
    this.#host.answered.add(client, false);
  }

  #popOf({ id, client, command, isRepeated }: BlockingOperation): Pop | null {
    const { run, consensus } = this.#host;
    const { forwarder = null } = client;
    // A node without peers never gets a snapshot.
    const isAtRisk = command.flags.includes('write') && (forwarder !== null || !consensus.isAlone);
    if (!isAtRisk) return null;
    const name = forwarder?.popName || `${run.node}.${run.incarnation}.${id}`;
    return { name, forwarder: forwarder?.id ?? 0, isRepeated };
  }

  #take(id: number): void {
    const { log } = this.#host;
    const lost = () => log.submitLater(() => this.blocked.reserved(id));
    log.submitOwn([takeFrame.of({ id })], { lost });
  }

  #timeOut(id: number): void {
    const { log } = this.#host;
    const ending: Ending = (reply) => reply.nullArray();
    if (!this.blocked.hasClient(id)) return this.#end(id, ending);
    const again = () => log.submitLater(() => this.#timeOut(id));
    const timeOut = timeOutFrame.of({ id }, 0, (hasEnded) => {
      if (hasEnded) this.#answer(id, ending);
      // Elements are reserved for it, but they may be gone when it takes them.
      else if (this.blocked.has(id)) again();
    });
    log.submitOwn([timeOut], { lost: again });
  }

  /**
   * Ends a wait through the log. The client gets the reply that `ending` writes, unless the command
   * was served before.
   */
  #end(id: number, ending: Ending): void {
    const unblock = unblockFrame.of({ id }, 0, (hasEnded) => {
      if (hasEnded) this.#answer(id, ending);
    });
    this.#host.log.insistOn(unblock);
  }

  #answer(id: number, ending: Ending): void {
    const reply = this.blocked.replyOf(id);
    if (reply === null) return;
    ending(reply);
    this.blocked.answered(id);
  }
}
