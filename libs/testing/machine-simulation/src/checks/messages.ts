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

export interface Arrival {
  readonly text: string;
  readonly atMs: number;
}

/**
 * With shards, a subscription can move to another member. That one delivers what was still on its
 * way, even if the old one has done so. This leaves out the texts that a move has overtaken.
 */
export function withoutLate(
  published: ReadonlyMap<string, Call>,
  arrivals: readonly Arrival[],
  subscribedAt: readonly number[],
): string[] {
  const isLate = ({ text, atMs }: Arrival): boolean => {
    const sentMs = published.get(text)?.sentMs ?? Infinity;
    return subscribedAt.slice(1).some((movedMs) => sentMs < movedMs && movedMs <= atMs);
  };
  return arrivals.filter((arrival) => !isLate(arrival)).map(({ text }) => text);
}
