/**
 * Before a batch leaves, its node asks the homes of the waiting commands that the batch may serve
 * whether they are alive. The entry names those that have answered, so their commands take their
 * elements within that entry, as in Redis. A question needs no disk, so it costs less than the
 * second entry with which any other waiter takes its reservation.
 *
 * An answer counts only for the batch that caused the question. Nothing else is needed for safety:
 * a question that is left out or not answered only leads to a reservation.
 *
 * The leader is asked once per term, which tells its incarnation. After that it answers by
 * appending the batch, because answers count only in an entry of their term.
 */
import type { NodeId } from '@kiwi/raft-core';
import { fedKeys, homeName, presentFrame, readHomeName } from '@kiwi/state-machine';
import type { Answers, Incarnation, StateView } from '@kiwi/state-machine';
import type { Clocks } from '../clock/clocks.ts';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import type { Message } from '../messages/catalog.ts';
import type { WriteBatch } from '../operations/batch.ts';
import type { Forwarder } from '../operations/client.ts';
import { isLogged } from '../operations/operation.ts';
import type { Operation } from '../operations/operation.ts';
import { isAwaited } from '../operations/unheard-operation.ts';

/** A batch waits this long for an answer. */
export const answerMsMax = 50;
/** The answers count if the leader appends their batch within this time after the question. */
const freshForMs = 250;
/** A home that was late delays no batch for this long, unless it answers in time again. */
const lateForMs = 10_000;

export interface RollCallHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'peers' | 'turn'
> {
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly clocks: Clocks;
  /** Finds a process that forwards waiting commands to this node. */
  readonly forwarderOf: (id: number) => Forwarder | null;
}

/** The questions for one batch. */
interface Call {
  readonly id: number;
  readonly batch: WriteBatch | null;
  /** Its homes grow with each answer. */
  readonly answers: Answers & { readonly homes: string[] };
  /** The homes that have not answered, and whether the batch waits for each. */
  readonly open: Map<string, boolean>;
  readonly cancelTimer: () => void;
}

export class RollCall {
  readonly #host: RollCallHost;
  readonly #calls = new Map<number, Call>();
  /** Until when each late home is not waited for, in monotonic ms. */
  readonly #lateUntilMs = new Map<string, number>();
  /** The homes whose first late answer is still to come. */
  readonly #overdue = new Set<string>();
  #lastCall = 0;
  /** The home of the leader's own clients, and the term in which it has answered as the leader. */
  #leader = { home: '', term: 0 };

  constructor(host: RollCallHost) {
    this.#host = host;
  }

  /** Asks for a batch that has closed, and holds it back until the answers are there. */
  begin(batch: WriteBatch): void {
    const { run, stateMachine, consensus } = this.#host;
    if (stateMachine.waiters.areAllAt(run.node) || !stateMachine.features.has('reservations'))
      return;
    const { present, unsure } = servedHomes(run, stateMachine, batch.operations);
    const leader =
      this.#leader.term === consensus.raft.term ? unsure.indexOf(this.#leader.home) : -1;
    if (leader >= 0) present.push(...unsure.splice(leader, 1));
    if (present.length + unsure.length > 0) this.#ask(batch, present, unsure);
  }

  questioned(from: NodeId, { call, home }: Message<'presenceQuestion'>): void {
    const { run, consensus, peers } = this.#host;
    this.#check(home, (isPresent) => {
      const ledTerm = consensus.isLeader && home === homeName(run) ? consensus.raft.term : 0;
      const answer = { call, home, present: isPresent ? '1' : '0', ledTerm: String(ledTerm) };
      peers.send(from, ...peerMessage.presenceAnswer.of(answer));
    });
  }

  answered({ call, home, present, ledTerm }: Message<'presenceAnswer'>): void {
    if (Number(ledTerm) > this.#leader.term) this.#leader = { home, term: Number(ledTerm) };
    this.#answered(Number(call), home, present === '1');
  }

  /** Call it ten times a second. */
  refresh(): void {
    for (const [home, untilMs] of this.#lateUntilMs) {
      if (untilMs <= this.#host.clock.now()) this.#forgive(home);
    }
  }

  #ask(batch: WriteBatch | null, present: string[], homes: readonly string[]): void {
    const { run, clock, clocks, consensus, peers } = this.#host;
    const id = ++this.#lastCall;
    const isAwaitedHome = (home: string) =>
      !this.#lateUntilMs.has(home) && !consensus.isStandby(String(readHomeName(home).node));
    const open = new Map(homes.map((home) => [home, isAwaitedHome(home)]));
    // After a pause of this process, the timer comes before the answers that have arrived.
    const cancelTimer = clock.schedule(answerMsMax, () =>
      clock.schedule(1, () => this.#expire(id)),
    );
    const untilMs = clocks.members.leaderNow() + freshForMs;
    const answers = { term: consensus.raft.term, untilMs, homes: present };
    const call = { id, batch, answers, open, cancelTimer };
    this.#calls.set(id, call);
    if (batch !== null) batch.isHeld = true;
    for (const home of homes) {
      const { node } = readHomeName(home);
      const question = peerMessage.presenceQuestion.of({ call: String(id), home });
      if (node === run.node) this.#check(home, (is) => this.#answered(id, home, is));
      else if (!peers.send(String(node), ...question)) this.#answered(id, home, false);
    }
    this.#settle(call);
  }

  /** A node that could not apply the entry soon does not count as present. */
  #check(name: string, answer: (isPresent: boolean) => void): void {
    const { run, consensus } = this.#host;
    const { forwarder } = readHomeName(name);
    const isFit = consensus.leader !== null && consensus.suspension === null;
    if (!isFit || name !== homeName({ ...run, forwarder })) return answer(false);
    if (forwarder === 0) return answer(true);
    const process = this.#host.forwarderOf(forwarder);
    if (process === null) answer(false);
    else process.probe(() => answer(true));
  }

  #answered(id: number, home: string, isPresent: boolean): void {
    const call = this.#calls.get(id);
    if (call === undefined) {
      // It may have paused only once. Then the next batch should wait for it again.
      if (this.#overdue.delete(home)) this.#ask(null, [], [home]);
      return;
    }
    if (!call.open.delete(home)) return;
    this.#forgive(home);
    if (isPresent) call.answers.homes.push(home);
    this.#settle(call);
  }

  #expire(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    for (const home of call.open.keys()) {
      this.#lateUntilMs.set(home, this.#host.clock.now() + lateForMs);
      if (call.batch !== null) this.#overdue.add(home);
    }
    call.open.clear();
    this.#settle(call);
  }

  /** Ends a call that has all answers, and lets its batch go when it has those that it awaits. */
  #settle({ id, batch, answers, open, cancelTimer }: Call): void {
    if (open.size === 0 && this.#calls.delete(id)) cancelTimer();
    if (batch?.isHeld !== true || [...open.values()].includes(true)) return;
    batch.isHeld = false;
    if (answers.homes.length > 0) batch.answers = presentFrame.of(answers);
    this.#host.turn.schedule();
  }

  #forgive(home: string): void {
    this.#lateUntilMs.delete(home);
    this.#overdue.delete(home);
  }
}

interface ServedHomes {
  /** The homes that have sent all commands which concern them, and so are alive. */
  readonly present: string[];
  readonly unsure: string[];
}

/**
 * The homes of the waiting commands to which these operations may give an element, directly or
 * through a waiting BLMOVE. The batch itself speaks for this node's own clients.
 */
function servedHomes(
  run: Incarnation,
  { waiters, commands }: StateView,
  operations: readonly Operation[],
): ServedHomes {
  /** The keys that the clients of each forwarder feed. Undefined stands for all keys. */
  const fed = new Map<number, Set<string | undefined>>();
  for (const operation of operations) {
    const { kind, client, submission } = operation;
    if (kind !== 'write' || !isAwaited(operation)) continue;
    for (const { command, args } of submission?.steps.filter(isLogged) ?? [operation]) {
      for (const key of command === null ? [] : (fedKeys(commands, command, args) ?? [undefined])) {
        const sender = client.forwarder?.id ?? 0;
        fed.set(sender, (fed.get(sender) ?? new Set<string | undefined>()).add(key));
      }
    }
  }
  const present = new Set<string>();
  const unsure = new Set<string>();
  for (const [sender, keys] of fed) {
    for (const key of keys) {
      for (const home of waiters.homes.servedBy(key)) {
        const { node, forwarder } = readHomeName(home);
        if (node !== run.node) unsure.add(home);
        else if (forwarder > 0) (forwarder === sender ? present : unsure).add(home);
      }
    }
  }
  return { present: [...present].filter((home) => !unsure.has(home)), unsure: [...unsure] };
}
