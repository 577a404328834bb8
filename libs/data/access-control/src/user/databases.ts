import { RuleError } from './rule-error.ts';

const indexMax = 2 ** 31 - 1;

/** The databases that a selector allows. Immutable. */
export class Databases {
  static readonly all = new Databases(null);
  static readonly none = new Databases(new Set());
  /** Null stands for all. */
  readonly #indexes: ReadonlySet<number> | null;

  private constructor(indexes: ReadonlySet<number> | null) {
    this.#indexes = indexes;
  }

  /**
   * Reads `alldbs`, `resetdbs` or `db=1,2`. Returns null for any other rule.
   * @throws RuleError
   */
  static ofRule(rule: string): Databases | null {
    const word = rule.toLowerCase();
    if (word === 'alldbs') return Databases.all;
    if (word === 'resetdbs') return Databases.none;
    if (!word.startsWith('db=')) return null;
    const indexes = word.slice('db='.length).split(',').map(indexOf);
    return new Databases(new Set(indexes.sort((a, b) => a - b)));
  }

  get isAll(): boolean {
    return this.#indexes === null;
  }

  get isNone(): boolean {
    return this.#indexes?.size === 0;
  }

  allows(index: number): boolean {
    return this.#indexes?.has(index) ?? true;
  }

  covers(other: Databases): boolean {
    if (other.#indexes === null) return this.isAll;
    return other.#indexes.values().every((index) => this.allows(index));
  }

  describe(): string {
    if (this.#indexes === null) return 'alldbs';
    return this.isNone ? 'resetdbs' : `db=${[...this.#indexes].join(',')}`;
  }

  /** All databases are the default and get no rule, so that Redis can read such a user. */
  rules(): readonly string[] {
    return this.isAll ? [] : [this.describe()];
  }
}

function indexOf(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) throw new RuleError('syntax');
  const index = Number(text);
  if (index < 0 || index > indexMax) throw new RuleError('database');
  return index;
}
