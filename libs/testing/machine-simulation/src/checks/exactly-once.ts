import { isAcknowledged, violationBy } from '../clients/call.ts';
import type { Call } from '../clients/call.ts';
import { Violation } from '../violation.ts';

/**
 * Compares writes with the marks that they left, such as the elements of a list. Each write has a
 * mark of its own, and `found` has the marks in the order in which they were made.
 */
export function checkExactlyOnce(
  writes: ReadonlyMap<string, Call>,
  found: readonly string[],
): void {
  const seen = new Set<string>();
  const latest = new Map<string, Call>();
  for (const mark of found) {
    const write = writes.get(mark);
    if (write === undefined) throw new Violation('exactly once', `nobody wrote "${mark}"`);
    if (seen.has(mark)) throw violationBy('exactly once', 'a write took effect twice', write);
    if (write.outcome.kind === 'refused') {
      throw violationBy('not executed', 'a refused write took effect', write);
    }
    const before = latest.get(write.connection);
    if (before !== undefined && before.sequence > write.sequence) {
      throw violationBy('order of a connection', 'these took effect in this order', before, write);
    }
    seen.add(mark);
    latest.set(write.connection, write);
  }
  for (const [mark, write] of writes) {
    if (isAcknowledged(write) && !seen.has(mark)) {
      throw violationBy('exactly once', 'an acknowledged write is lost', write);
    }
  }
}

/**
 * Checks the texts that one subscriber has received. Any may be missing. The others have arrived
 * once, and in the order of the connection that has published them.
 */
export function checkMessages(
  published: ReadonlyMap<string, Call>,
  arrived: readonly string[],
): void {
  const wanted = new Set(arrived);
  checkExactlyOnce(new Map([...published].filter(([text]) => wanted.has(text))), arrived);
}
