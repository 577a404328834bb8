/** Where the page is: which keys it lists, and which one it shows. Part of the address bar. */
export interface KeyAddress {
  readonly database: number;
  /** What the user typed to find keys. */
  readonly search: string;
  /** A type of Redis, or empty for all. */
  readonly type: string;
  /** A byte string, or null for the list alone. */
  readonly key: string | null;
}

const start = '#/keys';

export function keyAddressOf(hash: string): KeyAddress {
  const query = new URLSearchParams(hash.slice(start.length + 1));
  return {
    database: Number(query.get('db') ?? 0) || 0,
    search: query.get('search') ?? '',
    type: query.get('type') ?? '',
    key: query.get('key'),
  };
}

export function hashOf({ database, search, type, key }: KeyAddress): string {
  const query = new URLSearchParams();
  if (database !== 0) query.set('db', String(database));
  if (search !== '') query.set('search', search);
  if (type !== '') query.set('type', type);
  if (key !== null) query.set('key', key);
  return query.size === 0 ? start : `${start}?${query.toString()}`;
}

export const keyLink = (database: number, key: string): string =>
  hashOf({ database, search: '', type: '', key });
