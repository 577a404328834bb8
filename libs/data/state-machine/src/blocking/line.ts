import type { ReadonlyStreamValue } from '@kiwi/datatypes';
import { feedAddress, isFeedKey, revision } from '@kiwi/keyspace';
import type { Feed, Keyspace } from '@kiwi/keyspace';
import { isLower, NeedTree } from './need-tree.ts';
import type { Ordered } from './need-tree.ts';
import type { Reservations } from './reservations.ts';
import type { TimedWaiters } from './timed-waiters.ts';
import type { Waiter } from './waiters.ts';

/**
 * The waiters of a key that want the same kind of thing, and have no reservation. Its `order` only
 * tells it from other lines, and decides no result.
 */
export interface Line extends Ordered {
  /**
   * The first waiter behind this order for which the key has a reply. It follows from replicated
   * state alone, so a member that has just loaded a checkpoint finds the same one.
   */
  firstAfter(order: number): Waiter | undefined;
}

/** What all lines of a state machine share. */
export interface LineHost {
  readonly keyspace: Keyspace;
  readonly reservations: Reservations;
  readonly timed: TimedWaiters;
  nextOrder(): number;
}

/** The key for which a line waits. */
export interface LinePlace {
  readonly host: LineHost;
  readonly db: number;
  readonly key: string;
}

/** The feed that a key names for the clients of its database. */
export function feedAt({ host, db, key }: LinePlace): Feed | undefined {
  const feed = isFeedKey(key) ? host.keyspace.feeds.find(feedAddress(key).name) : undefined;
  return feed?.key === key && feed.definition.db === db ? feed : undefined;
}

/** The stream that the readers of a key get, which may be that of a feed. */
export function streamAt(place: LinePlace): ReadonlyStreamValue | undefined {
  const { host, db, key } = place;
  const { keyspace } = host;
  const feed = feedAt(place);
  if (feed !== undefined || (isFeedKey(key) && keyspace.revision >= revision.ninth))
    return feed?.stream;
  const value = keyspace.databases[db]?.peek(key);
  return typeof value === 'object' && value.type === 'stream' ? value : undefined;
}

/**
 * The waiters of several lines for which there is a reply, in order of arrival. The caller runs
 * each before it goes on.
 * @param furtherLines those that join after such a run
 */
export function* inOrderOfArrival(
  lines: readonly Line[],
  furtherLines: () => readonly Line[] = () => [],
): Generator<Waiter, void, undefined> {
  /** Each line needs the order of its first waiter, or an earlier one. */
  const heads = new NeedTree<Line, number>(isLower);
  let lastOrder = 0;
  const ask = (line: Line): Waiter | undefined => {
    const waiter = line.firstAfter(lastOrder);
    if (waiter === undefined) heads.delete(line);
    else heads.set(line, waiter.order);
    return waiter;
  };
  const isFirst = (order: number) => order === heads.least;
  for (const line of lines) ask(line);
  for (let line = heads.first(isFirst); line !== undefined; line = heads.first(isFirst)) {
    const waiter = ask(line);
    if (waiter === undefined || !isFirst(waiter.order)) continue;
    lastOrder = waiter.order;
    yield waiter;
    for (const further of furtherLines()) ask(further);
  }
}
