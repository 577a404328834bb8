/** Where the page is: which keys it lists, and which one it shows. Part of the address bar. */
export interface KeyAddress {
  readonly database: number;
  /** What the user typed to find keys. */
  readonly search: string;
  /** A type of Redis, or empty for all. */
  readonly type: string;
  /** Whether the keys are grouped by their prefixes. */
  readonly isTree: boolean;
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
    isTree: query.get('view') === 'tree',
    key: query.get('key'),
  };
}

export function hashOf({ database, search, type, isTree, key }: KeyAddress): string {
  const query = new URLSearchParams();
  if (database !== 0) query.set('db', String(database));
  if (search !== '') query.set('search', search);
  if (type !== '') query.set('type', type);
  if (isTree) query.set('view', 'tree');
  if (key !== null) query.set('key', key);
  return query.size === 0 ? start : `${start}?${query.toString()}`;
}

export const keyLink = (database: number, key: string): string =>
  hashOf({ database, search: '', type: '', isTree: false, key });

export const isSameSearch = (a: KeyAddress, b: KeyAddress): boolean =>
  a.database === b.database && a.search === b.search && a.type === b.type;

/** Marks the link to the key that the address bar names. */
export function markCurrentKey(list: HTMLElement): void {
  const { key } = keyAddressOf(location.hash);
  for (const link of list.querySelectorAll('a')) {
    if (link.dataset['key'] === key) link.setAttribute('aria-current', 'true');
    else link.removeAttribute('aria-current');
  }
}
