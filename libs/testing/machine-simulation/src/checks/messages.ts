import type { Call } from '../clients/call.ts';
import { checkExactlyOnce } from './exactly-once.ts';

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
