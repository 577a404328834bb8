import type { DataCommand } from '@kiwi/commands';
import type { Clock } from '@kiwi/raft-core';
import type { LocalWaiters, RewindableReply, Taken } from '@kiwi/state-machine';
import type { Forwarder, CoordinatorClient } from '../operations/client.ts';
import { UnheardReply } from '../operations/unheard-operation.ts';
import { WaitTimers } from './wait-timers.ts';

const endUnknown =
  'INDETERMINATE No majority confirmed in time that the command found nothing; an element that it takes later is put back';
const notRead = 'CLUSTERDOWN No majority was found in time; the command was not executed';

/** A command that may wait, sent by a client of this node. */
export interface BlockingOperation {
  readonly id: number;
  readonly client: CoordinatorClient;
  readonly command: DataCommand;
  readonly args: readonly string[];
  readonly db: number;
  /** Whether the other nodes have ended its wait, and it is submitted again. */
  readonly isRepeated: boolean;
  /** Its time-out counts from this time, in monotonic ms. */
  readonly submittedMs: number;
}

export interface BlockedOperationsHost {
  readonly clock: Clock;
  /** How long after its time-out a client waits at most for the log to confirm the end. */
  readonly graceMs: number;
  readonly lostNodeMs: number;
  /**
   * Ends a wait through the log. `ending` writes the reply, unless the command was served before.
   */
  endWait(id: number, ending: (reply: RewindableReply) => void): void;
  /** Ends a wait through the log with an empty reply, unless an element has come in time. */
  timeOut(id: number): void;
  /** Takes the elements that are reserved for a wait through the log. */
  take(id: number): void;
  /** The client of a waiting command has been answered, perhaps with elements. */
  answered(client: CoordinatorClient, taken: Taken | null): void;
  /**
   * The other nodes considered this node dead and removed its waiting commands, so this one must be
   * submitted again.
   */
  submitAgain(operation: BlockingOperation): void;
}

interface Blocked extends BlockingOperation {
  cancelTimer: () => void;
}

/** The waiting commands of this node's clients, with their time-outs and replies. */
export class BlockedOperations implements LocalWaiters {
  readonly #host: BlockedOperationsHost;
  readonly #blocked = new Map<number, Blocked>();
  readonly #timers: WaitTimers;
  /** The waiting clients of each process that forwards, by its id. */
  readonly #forwarded = new Map<number, Set<CoordinatorClient>>();
  /** The number of each client's last wait. */
  readonly #idOf = new WeakMap<CoordinatorClient, number>();
  /**
   * Commands whose end has been submitted to the log, with the time by which their clients must be
   * answered. In ascending order.
   */
  readonly #ending = new Map<number, number>();

  constructor(host: BlockedOperationsHost) {
    this.#host = host;
    this.#timers = new WaitTimers(host.clock);
  }

  get size(): number {
    return this.#blocked.size;
  }

  /** Adds a command that waits up to `timeoutMs` (0: forever). */
  add(operation: BlockingOperation, timeoutMs: number): void {
    const { client } = operation;
    const blocked = { ...operation, cancelTimer: () => undefined };
    this.#blocked.set(operation.id, blocked);
    this.#idOf.set(client, operation.id);
    if (client.forwarder) {
      const { id } = client.forwarder;
      this.#forwarded.set(
        id,
        (this.#forwarded.get(id) ?? new Set<CoordinatorClient>()).add(client),
      );
    }
    if (client.closed !== true) {
      if (timeoutMs > 0) this.#setTimer(blocked, timeoutMs);
      return;
    }
    this.#end(blocked, () => undefined);
    this.#leave(blocked);
  }

  /**
   * Ends a client's wait early, with the reply that `ending` writes. Returns false when the client
   * does not wait.
   */
  unblock(client: CoordinatorClient, ending: (reply: RewindableReply) => void): boolean {
    const blocked = this.#blocked.get(this.#idOf.get(client) ?? 0);
    if (blocked?.client !== client) return false;
    this.#end(blocked, ending);
    if (client.closed === true) this.#leave(blocked);
    return true;
  }

  /** Answers all clients with an error at once. Heirs wait until the log has ended the waits. */
  failAll(): void {
    for (const blocked of this.#blocked.values()) {
      if (blocked.client.closed === true) continue;
      if (!this.#ending.has(blocked.id)) this.#end(blocked, () => undefined);
      this.#fail(blocked);
    }
  }

  /**
   * Answers the clients whose waits should have ended by now, because the log does not accept or
   * confirm the end.
   */
  answerOverdue(nowMs: number): void {
    for (const [id, answerByMs] of this.#ending) {
      if (answerByMs > nowMs) return;
      this.#ending.delete(id);
      const blocked = this.#blocked.get(id);
      if (blocked !== undefined && blocked.client.closed !== true) this.#fail(blocked);
    }
  }

  has(id: number): boolean {
    return this.#blocked.has(id);
  }

  /** Whether a client still waits for the reply, and no heir. */
  hasClient(id: number): boolean {
    const client = this.#blocked.get(id)?.client;
    return client !== undefined && client.closed !== true;
  }

  replyOf(id: number): RewindableReply | null {
    return this.#blocked.get(id)?.client.reply ?? null;
  }

  /** A process that forwards one of the waiting commands. */
  forwarderOf(id: number): Forwarder | null {
    return this.#forwarded.get(id)?.values().next().value?.forwarder ?? null;
  }

  answered(id: number, taken: Taken | null = null): void {
    const blocked = this.#remove(id);
    if (blocked !== undefined) this.#host.answered(blocked.client, taken);
    // A wait that began in the entries of a snapshot has no client, and may take before it ends.
    else if (taken !== null) this.#host.answered(newHeir(), taken);
  }

  /** The end of an heir's wait is on its way, and frees the elements for others. */
  reserved(id: number): void {
    if (!this.hasClient(id)) return;
    const forwarder = this.#blocked.get(id)?.client.forwarder;
    if (!forwarder) return this.#host.take(id);
    // A silent forwarder must not keep elements from others until its link times out.
    const cancelTimer = this.#host.clock.schedule(this.#host.lostNodeMs, () => {
      if (this.hasClient(id)) forwarder.dismiss();
    });
    forwarder.probe(() => {
      cancelTimer();
      if (this.hasClient(id)) this.#host.take(id);
    });
  }

  lost(id: number): void {
    const blocked = this.#remove(id);
    if (blocked === undefined) return;
    if (blocked.client.closed === true) this.#host.answered(blocked.client, null);
    else this.#host.submitAgain(blocked);
  }

  /** Ends the waits that the replicated state does not contain, with an error. */
  keepOnly(isWaiting: (id: number) => boolean, line: string): void {
    for (const { id, client } of [...this.#blocked.values()]) {
      if (isWaiting(id)) continue;
      client.reply.error(line);
      this.answered(id);
    }
  }

  #remove(id: number): Blocked | undefined {
    const blocked = this.#blocked.get(id);
    if (blocked === undefined) return undefined;
    this.#blocked.delete(id);
    this.#dropForwarded(blocked);
    this.#ending.delete(id);
    blocked.cancelTimer();
    return blocked;
  }

  #end(blocked: Blocked, ending: (reply: RewindableReply) => void): void {
    this.#expectEnd(blocked);
    this.#host.endWait(blocked.id, ending);
  }

  #expectEnd({ id, cancelTimer }: Blocked): void {
    cancelTimer();
    if (!this.#ending.has(id)) this.#ending.set(id, this.#host.clock.now() + this.#host.graceMs);
  }

  #fail(blocked: Blocked): void {
    const onlyReads = !blocked.command.flags.includes('write');
    blocked.client.reply.error(onlyReads ? notRead : endUnknown);
    this.#leave(blocked);
  }

  /** The client stops waiting. The command continues to wait until its end is in the log. */
  #leave(blocked: Blocked): void {
    this.#dropForwarded(blocked);
    this.#blocked.set(blocked.id, { ...blocked, client: newHeir() });
    this.#host.answered(blocked.client, null);
  }

  #setTimer(blocked: Blocked, timeoutMs: number): void {
    blocked.cancelTimer = this.#timers.add(blocked.submittedMs, timeoutMs, () => {
      this.#expectEnd(blocked);
      this.#host.timeOut(blocked.id);
    });
  }

  #dropForwarded({ client }: Blocked): void {
    const id = client.forwarder?.id ?? 0;
    const clients = this.#forwarded.get(id);
    if (clients?.delete(client) === true && clients.size === 0) this.#forwarded.delete(id);
  }
}

/** Replaces a client that was answered or is gone, until the log ends its wait. */
export function newHeir(): CoordinatorClient {
  const ignore = (): void => undefined;
  const reply = new UnheardReply(ignore);
  return { reply, settled: ignore, closed: true, pending: 0, pendingInLog: 0, settling: false };
}
