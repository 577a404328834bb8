import { isDeepStrictEqual } from 'node:util';
import { describeCall, describeReply, isAcknowledged } from '../clients/call.ts';
import type { Call } from '../clients/call.ts';
import { Violation } from '../violation.ts';
import type { Model } from './models.ts';

/** A call that may have taken effect. Sets of operations are bit masks. */
interface Operation {
  readonly call: Call;
  readonly bit: bigint;
  readonly isWrite: boolean;
  /** It has taken effect. Otherwise it is optional: an order may have it or not. */
  readonly isCertain: boolean;
  /** The certain operations that precede it. */
  needs: bigint;
  /** The optional operations that cannot follow it. */
  rulesOut: bigint;
}

/** Leaves out the calls that say nothing, and orders the others as far as Kiwi promises. */
function operationsOf<State>(history: readonly Call[], model: Model<State>): Operation[] {
  const operations: Operation[] = [];
  for (const call of history.toSorted((a, b) => a.sentMs - b.sentMs || a.sequence - b.sequence)) {
    const isWrite = model.isWrite(call.command);
    const { kind } = call.outcome;
    if (kind === 'refused' || (kind === 'unknown' && !isWrite)) continue;
    const tookEffect = isAcknowledged(call) || model.tookEffect?.(call, history);
    if (tookEffect === false) continue;
    const bit = 1n << BigInt(operations.length);
    const isCertain = tookEffect === true;
    const operation = { call, bit, isWrite, isCertain, needs: 0n, rulesOut: 0n };
    for (const earlier of operations) {
      if (!precedes(earlier.call, operation)) continue;
      if (earlier.isCertain) operation.needs |= earlier.bit;
      else operation.rulesOut |= earlier.bit;
    }
    operations.push(operation);
  }
  return operations;
}

function precedes(earlier: Call, { call, isWrite }: Operation): boolean {
  // A command needs time to reach its node, so it follows a reply of the moment it was sent.
  if (isAcknowledged(earlier) && earlier.endedMs <= call.sentMs) return true;
  if (earlier.connection !== call.connection) return false;
  const { outcome } = earlier;
  return isWrite || outcome.kind !== 'unknown' || outcome.before !== 'later writes';
}

const defaultStepsMax = 50_000;

/**
 * Searches for an order of the calls that explains every reply, and that keeps real time and the
 * order of each connection. Refused calls have no place in it, and those with an unknown outcome
 * have at most one. The cost grows with the square of the calls, so give a key some hundreds.
 *
 * @returns false if the search gave up, which the caller must report
 * @throws Violation if no such order exists
 */
export function checkLinearizable<State>(
  history: readonly Call[],
  model: Model<State>,
  stepsMax = defaultStepsMax,
): boolean {
  const search = new Search(operationsOf(history, model), model, stepsMax);
  if (search.completes(0n, model.initial, 0)) return true;
  if (search.hasGivenUp) return false;
  throw new Violation('linearizability', search.evidence(history));
}

/** The search of Wing and Gong, which remembers where it has been, as Lowe proposed. */
class Search<State> {
  readonly #model: Model<State>;
  readonly #certain: readonly Operation[];
  readonly #optional: readonly Operation[];
  readonly #allCertain: bigint;
  /** For a state and the certain operations before it, the sets of optional ones used up. */
  readonly #visited = new Map<string, bigint[]>();
  readonly #order: Operation[] = [];
  #furthest: { depth: number; done: bigint; state: State; last: Operation[] };
  #stepsLeft: number;

  constructor(operations: readonly Operation[], model: Model<State>, stepsMax: number) {
    this.#model = model;
    this.#certain = operations.filter(({ isCertain }) => isCertain);
    this.#optional = operations.filter(({ isCertain }) => !isCertain);
    this.#allCertain = this.#certain.reduce((all, { bit }) => all | bit, 0n);
    this.#furthest = { depth: 0, done: 0n, state: model.initial, last: [] };
    this.#stepsLeft = stepsMax;
  }

  get hasGivenUp(): boolean {
    return this.#stepsLeft < 0;
  }

  /** `depth` counts the certain operations in `done`. */
  completes(done: bigint, state: State, depth: number): boolean {
    if (depth === this.#certain.length) return true;
    if (--this.#stepsLeft < 0 || !this.#visit(done, state)) return false;
    if (depth > this.#furthest.depth) {
      this.#furthest = { depth, done, state, last: this.#order.slice(-4) };
    }
    const steps: { operation: Operation; state: State }[] = [];
    for (const operation of [...ready(this.#certain, done), ...ready(this.#optional, done)]) {
      const { command, outcome } = operation.call;
      const next = this.#model.run(state, command);
      if (outcome.kind === 'reply' && !isDeepStrictEqual(next.reply, outcome.value)) continue;
      // A read that fits, and that rules out nothing, loses nothing by coming first.
      const isFree = !operation.isWrite && (operation.rulesOut & ~done) === 0n;
      if (isFree) steps.length = 0;
      steps.push({ operation, state: next.state });
      if (isFree) break;
    }
    for (const { operation, state: next } of steps) {
      this.#order.push(operation);
      const nowDone = done | operation.bit | operation.rulesOut;
      if (this.completes(nowDone, next, depth + Number(operation.isCertain))) return true;
      this.#order.pop();
    }
    return false;
  }

  /** Shows where the longest order ends, and why no call can follow. */
  evidence(history: readonly Call[]): string {
    const { done, state, last } = this.#furthest;
    const stuck = ready(this.#certain, done).map(({ call }) => call);
    const untilMs = Math.min(...stuck.map(({ endedMs }) => endedMs));
    const unanswered = history.filter(
      ({ outcome, command, sentMs }) =>
        outcome.kind !== 'reply' && this.#model.isWrite(command) && sentMs < untilMs,
    );
    const lines = [
      'no order explains the replies. The longest one ends with:',
      ...last.map(({ call }) => `  ${describeCall(call)}`),
      'None of these can come next:',
      ...stuck.map((call) => {
        const { reply } = this.#model.run(state, call.command);
        return `  ${describeCall(call)}, but it would get ${describeReply(reply)}`;
      }),
    ];
    if (unanswered.length > 0) lines.push('The last writes without a reply before them:');
    return [...lines, ...unanswered.slice(-6).map((call) => `  ${describeCall(call)}`)].join('\n');
  }

  /** Returns false if the search was here before, with at least the same choices left. */
  #visit(done: bigint, state: State): boolean {
    const key = `${(done & this.#allCertain).toString(32)} ${JSON.stringify(state)}`;
    const earlier = this.#visited.get(key) ?? [];
    if (earlier.some((other) => (other & done) === other)) return false;
    this.#visited.set(key, [...earlier.filter((other) => (other & done) !== done), done]);
    return true;
  }
}

function ready(operations: readonly Operation[], done: bigint): Operation[] {
  return operations.filter(({ bit, needs }) => (done & bit) === 0n && (needs & done) === needs);
}
