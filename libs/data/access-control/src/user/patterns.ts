import { RuleError } from './rule-error.ts';
import { allowsName, hasSpaces } from './words.ts';

/** Kinds of access to a key, as bits. */
export const keyAccess = { none: 0, read: 1, write: 2, all: 3 } as const;

const prefixes = ['', '%R~', '%W~', '~'] as const;
/** Matches a pattern whose last `*` is neither escaped nor in a class. */
const endsWithWildcard = /^(?:[^\\[]|\\.|\[(?:[^\\\]]|\\.)*\])*\*$/s;

/** The keys that a selector allows. */
export class KeyPatterns {
  /** All keys are allowed, regardless of the patterns. */
  isAll = false;
  /** The access (`keyAccess`) that each pattern allows. */
  readonly #patterns: Map<string, number>;

  constructor(patterns: Iterable<readonly [string, number]> = []) {
    this.#patterns = new Map(patterns);
  }

  copy(): KeyPatterns {
    const copy = new KeyPatterns(this.#patterns);
    copy.isAll = this.isAll;
    return copy;
  }

  allowAll(): void {
    this.#patterns.clear();
    this.isAll = true;
  }

  reset(): void {
    this.#patterns.clear();
    this.isAll = false;
  }

  /** Takes `~pattern`, `%R~pattern`, `%W~pattern` or `%RW~pattern`. */
  add(rule: string): void {
    if (this.isAll) throw new RuleError('allKeys');
    const match = /^(?:%(r|w|rw|wr)(?:~|$)|~)([^]*)$/i.exec(rule);
    const [, letters, pattern = ''] = match ?? [];
    if (match === null || hasSpaces(pattern)) throw new RuleError('syntax');
    const access = letters === undefined ? keyAccess.all : accessOf(letters);
    this.#patterns.set(pattern, (this.#patterns.get(pattern) ?? 0) | access);
  }

  /** Whether this access (`keyAccess`) to a key is allowed. */
  allows(key: string, access: number): boolean {
    if (this.isAll) return true;
    for (const [pattern, allowed] of this.#patterns) {
      if ((allowed & access) === access && allowsName(pattern, key)) return true;
    }
    return false;
  }

  /** Whether one pattern allows this access for every key that begins with a prefix. */
  allowsPrefix(prefix: string, access: number): boolean {
    if (this.allowsEvery(access)) return true;
    for (const [pattern, allowed] of this.#patterns) {
      if ((allowed & access) !== access || !endsWithWildcard.test(pattern)) continue;
      if (prefix !== '' && allowsName(pattern, prefix)) return true;
    }
    return false;
  }

  /** Whether this access is allowed for every key. */
  allowsEvery(access: number): boolean {
    return this.isAll || ((this.#patterns.get('*') ?? 0) & access) === access;
  }

  /** Whether every key allows some access. */
  get coversAll(): boolean {
    return this.isAll || this.#patterns.has('*');
  }

  /** The patterns, whatever access they allow. */
  get patterns(): readonly string[] {
    return [...this.#patterns.keys()];
  }

  /** Whether it has each of the other's patterns, with the same access or more. */
  covers(other: KeyPatterns): boolean {
    if (this.isAll || other.isAll) return this.isAll;
    return [...other.#patterns].every(
      ([pattern, access]) => ((this.#patterns.get(pattern) ?? 0) & access) === access,
    );
  }

  describe(): readonly string[] {
    if (this.isAll) return ['~*'];
    return Array.from(this.#patterns, ([pattern, access]) => `${prefixes[access]}${pattern}`);
  }

  /**
   * Rules that produce exactly these patterns. `~*` would mean all keys, but `%RW~*` is a pattern.
   */
  rules(): readonly string[] {
    if (this.isAll) return ['allkeys'];
    return Array.from(this.#patterns, ([pattern, access]) =>
      access === keyAccess.all ? `%RW~${pattern}` : `${prefixes[access]}${pattern}`,
    );
  }
}

function accessOf(letters: string): number {
  const isRead = /r/i.test(letters);
  const isWrite = /w/i.test(letters);
  return (isRead ? keyAccess.read : 0) | (isWrite ? keyAccess.write : 0);
}

/** The channels that a selector allows. */
export class ChannelPatterns {
  /** All channels are allowed, regardless of the patterns. */
  isAll = false;
  readonly #patterns: Set<string>;

  constructor(patterns: Iterable<string> = []) {
    this.#patterns = new Set(patterns);
  }

  get patterns(): ReadonlySet<string> {
    return this.#patterns;
  }

  copy(): ChannelPatterns {
    const copy = new ChannelPatterns(this.#patterns);
    copy.isAll = this.isAll;
    return copy;
  }

  allowAll(): void {
    this.#patterns.clear();
    this.isAll = true;
  }

  reset(): void {
    this.#patterns.clear();
    this.isAll = false;
  }

  add(pattern: string): void {
    if (this.isAll) throw new RuleError('allChannels');
    if (hasSpaces(pattern)) throw new RuleError('syntax');
    this.#patterns.add(pattern);
  }

  /**
   * @param isPattern whether the channel is a pattern of PSUBSCRIBE. Then it must equal one of the
   *   allowed patterns.
   */
  allows(channel: string, isPattern: boolean): boolean {
    if (this.isAll) return true;
    if (isPattern) return this.#patterns.has(channel);
    for (const pattern of this.#patterns) if (allowsName(pattern, channel)) return true;
    return false;
  }

  describe(): readonly string[] {
    return this.isAll ? ['&*'] : Array.from(this.#patterns, (pattern) => `&${pattern}`);
  }
}
