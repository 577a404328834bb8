import type { Call } from '../clients/call.ts';
import { checkExactlyOnce } from './exactly-once.ts';

/**
 * Checks the texts that one subscriber has received. Any may be missing. A partition can hold up
 * one route and not another, so a connection's order holds among the texts of one route.
 */
export function checkMessages(
  published: ReadonlyMap<string, Call>,
  routes: ReadonlyMap<string, string>,
  arrived: readonly string[],
): void {
  for (const route of new Set(arrived.map((text) => routes.get(text)))) {
    const texts = arrived.filter((text) => routes.get(text) === route);
    const wanted = new Set(texts);
    checkExactlyOnce(new Map([...published].filter(([text]) => wanted.has(text))), texts);
  }
}
