/** The stream commands take a key with this prefix for a feed. */
const prefix = '__feed__:';

/** A feed, or the part of it that one shard has. */
export interface FeedAddress {
  readonly name: string;
  /** The index of the shard. Null for the whole feed. */
  readonly part: number | null;
}

export function isFeedKey(key: string): boolean {
  return key.startsWith(prefix);
}

export function feedKey({ name, part }: FeedAddress): string {
  return part === null ? `${prefix}${name}` : `${prefix}${name}:${part}`;
}

/** What a key with the prefix of feeds names. */
export function feedAddress(key: string): FeedAddress {
  const name = key.slice(prefix.length);
  const match = name.length > 100 ? null : /^([^:]*):(0|[1-9]\d{0,2})$/.exec(name);
  return match === null ? { name, part: null } : { name: match[1] ?? '', part: Number(match[2]) };
}
