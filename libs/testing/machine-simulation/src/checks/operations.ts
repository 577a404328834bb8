import { isAcknowledged } from '../clients/call.ts';
import type { Call } from '../clients/call.ts';
import type { Model } from './model.ts';

/** A call that may have taken effect. Sets of operations are bit masks. */
export interface Operation {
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
export function operationsOf<State>(history: readonly Call[], model: Model<State>): Operation[] {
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
