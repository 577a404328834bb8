// What clients have defined: scripts, users, parameters, indexes and feeds.
import { User } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import { databaseCount, feedEvents } from '@kiwi/keyspace';
import type { StoredFeeds } from '@kiwi/keyspace';
import { areLoggedParameters, isStoredCatalog, scriptKinds } from '@kiwi/state-machine';
import type { StoredScript, StoredState } from '@kiwi/state-machine';
import { areIndexes, areTexts, corrupt, isIndex, isObject, itemsOf } from './json-checks.ts';
import type { Fields } from './meta-format.ts';

export function decodeParameters(value: unknown = []): StoredState['parameters'] {
  if (areLoggedParameters(value)) return value;
  throw corrupt('has no valid parameters');
}

export function decodeCatalog(value: unknown): StoredState['catalog'] {
  if (value === undefined) return null;
  if (isStoredCatalog(value)) return value;
  throw corrupt('has no valid definitions of indexes');
}

export function decodeSerials<Name extends 'libraryChanges' | 'feedCatalog'>(
  meta: Fields,
  name: Name,
  numbers: readonly string[],
): StoredState[Name] | null {
  const value = meta[name];
  if (value === undefined) return null;
  const { serials, ...others } = isObject(value) ? value : {};
  const isSerial = (one: unknown) =>
    Array.isArray(one) && typeof one[0] === 'string' && isIndex(one[1]);
  if (
    Array.isArray(serials) &&
    serials.every(isSerial) &&
    numbers.every((one) => isIndex(others[one]))
  )
    return value as StoredState[Name];
  throw corrupt(`has no valid ${name}`);
}

export function decodeRevocations(value: unknown): StoredState['revocations'] {
  if (value === undefined) return null;
  const { version, floor, users } = isObject(value) ? value : {};
  if ([version, floor].every(isIndex) && Array.isArray(users) && users.every(isRevocation))
    return value as StoredState['revocations'];
  throw corrupt('has no valid revocations');
}

function isRevocation(value: unknown): boolean {
  const { name, rights, login, deletion } = isObject(value) ? value : {};
  return typeof name === 'string' && [rights, login, deletion].every(isIndex);
}

export function decodeFeeds(value: unknown): StoredFeeds | null {
  if (value === undefined) return null;
  const { clock, feeds, mark = 0, roomBytes = 0 } = isObject(value) ? value : {};
  if (
    areIndexes(clock, 2) &&
    [mark, roomBytes].every(isIndex) &&
    Array.isArray(feeds) &&
    feeds.every(isFeed)
  )
    return value as StoredFeeds;
  throw corrupt('has no valid feeds');
}

function isFeed(value: unknown): boolean {
  const { definition, part, segments, renewedMs } = isObject(value) ? value : {};
  const { name, db, prefix, events, ...limits } = isObject(definition) ? definition : {};
  return (
    areTexts([name, prefix]) &&
    isIndex(db) &&
    db < databaseCount &&
    areTexts(events) &&
    events.every((event) => feedEvents.some((known) => known === event)) &&
    areIndexes(Object.values(limits), 4) &&
    typeof renewedMs === 'number' &&
    (part === null || isIndex(part)) &&
    Array.isArray(segments) &&
    segments.every((segment) => areIndexes(segment, 4))
  );
}

export function decodeScript(value: unknown): StoredScript {
  const [source, name] = itemsOf(value);
  const kind = scriptKinds.find((one) => one === name);
  if (typeof source !== 'string' || kind === undefined) throw corrupt('has no script');
  return { source, kind };
}

export function decodeUser(value: unknown): StoredUser {
  const { name, rules, selectors } = isObject(value) ? value : {};
  if (typeof name !== 'string' || !areTexts(rules)) throw corrupt('has no user');
  if (!Array.isArray(selectors) || !selectors.every(areTexts)) throw corrupt('has no selectors');
  const user = { name, rules, selectors };
  try {
    User.restore(user);
  } catch (cause) {
    throw corrupt('has a user with a wrong rule', cause);
  }
  return user;
}
