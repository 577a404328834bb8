// oxlint-disable-next-line no-restricted-imports -- hashing is neither I/O nor random
import { createHash, timingSafeEqual } from 'node:crypto';
import { RuleError } from './rule-error.ts';
import { Selector } from './selector.ts';
import type { CommandRuleCheck } from './selector.ts';
import { joinSelectors, selectorRules } from './words.ts';

/** SHA-256 in hexadecimal. Passwords are stored only in this form. */
export function hashPassword(password: string): string {
  return createHash('sha256').update(password, 'latin1').digest('hex');
}

function isPasswordHash(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** Compares in constant time. */
function isSameHash(one: string, other: string): boolean {
  return timingSafeEqual(Buffer.from(one, 'latin1'), Buffer.from(other, 'latin1'));
}

/** Maximum total length of a user's rules, and of those in one call, in characters. */
const rulesLengthMax = 1024 * 1024;

/** A user in the form that is stored: rules that turn a new user into this one. */
export interface StoredUser {
  readonly name: string;
  readonly rules: readonly string[];
  /** The rules of each additional selector. */
  readonly selectors: readonly (readonly string[])[];
}

/** The properties of a user apart from its selectors. */
interface Account {
  readonly isEnabled: boolean;
  /** Any password is accepted. */
  readonly needsNoPassword: boolean;
  /** For such users, Redis checks the payloads of RESTORE. Kiwi always does. */
  readonly isSanitized: boolean;
  /** The SHA-256 hash of each password. */
  readonly passwords: readonly string[];
}

const newAccount: Account = {
  isEnabled: false,
  needsNoPassword: false,
  isSanitized: true,
  passwords: [],
};

/**
 * A user with its passwords and permissions (Redis documentation, "ACL"). Immutable: applying rules
 * creates a new user.
 */
export class User {
  readonly name: string;
  readonly account: Account;
  /** The first one contains the rules outside parentheses. */
  readonly selectors: readonly [Selector, ...Selector[]];
  /** Whether the user may do everything, so that no check is needed. */
  readonly isUnrestricted: boolean;

  constructor(
    name: string,
    account: Account = newAccount,
    selectors: User['selectors'] = [new Selector()],
  ) {
    this.name = name;
    this.account = account;
    this.selectors = selectors;
    this.isUnrestricted = selectors.some((selector) => selector.isAll);
  }

  static restore({ name, rules, selectors }: StoredUser): User {
    const { account, selectors: first } = new User(name).changed(rules, null);
    const more = selectors.map((one) => selectorOf(one, null));
    return new User(name, account, [first[0], ...more]);
  }

  /** Whether some selector lacks a database. The first revision has no such users. */
  get limitsDatabases(): boolean {
    return this.selectors.some(({ databases }) => !databases.isAll);
  }

  /** Whether the user can log in without a password. */
  get isOpen(): boolean {
    return this.account.isEnabled && this.account.needsNoPassword;
  }

  /** Whether the user may log in with this password. */
  accepts(password: string): boolean {
    const { isEnabled, needsNoPassword, passwords } = this.account;
    if (!isEnabled) return false;
    if (needsNoPassword) return true;
    const hash = hashPassword(password);
    return passwords.filter((one) => isSameHash(one, hash)).length > 0;
  }

  /**
   * Returns this user with more rules.
   * @param check null if the names of commands were checked before
   * @param onRule called with each rule before it is applied
   * @throws RuleError or OpenSelectorError
   */
  changed(
    rules: readonly string[],
    check: CommandRuleCheck | null,
    onRule: (rule: string) => void = () => undefined,
  ): User {
    const length = rules.reduce((sum, rule) => sum + rule.length, 0);
    if (length > rulesLengthMax) throw new RuleError('tooLong');
    const draft = new UserDraft(this);
    for (const rule of joinSelectors(rules)) {
      onRule(rule);
      draft.apply(rule, check);
    }
    const user = new User(this.name, draft.account, draft.selectors);
    if (user.describe().length > rulesLengthMax) throw new RuleError('tooLong');
    return user;
  }

  /** The flags that ACL GETUSER shows. */
  get flags(): readonly string[] {
    const { isEnabled, needsNoPassword, isSanitized } = this.account;
    return [
      isEnabled ? 'on' : 'off',
      ...(needsNoPassword ? ['nopass'] : []),
      isSanitized ? 'sanitize-payload' : 'skip-sanitize-payload',
    ];
  }

  /** Returns the user as a line of an ACL file. */
  describe(): string {
    const [first, ...more] = this.selectors;
    return [
      'user',
      this.name,
      ...this.flags,
      ...this.account.passwords.map((hash) => `#${hash}`),
      first.describe(),
      ...more.map((selector) => `(${selector.describe()})`),
    ].join(' ');
  }

  store(): StoredUser {
    const [first, ...more] = this.selectors;
    const passwords = this.account.passwords.map((hash) => `#${hash}`);
    return {
      name: this.name,
      rules: [...this.flags, ...passwords, ...first.rules()],
      selectors: more.map((selector) => selector.rules()),
    };
  }
}

/** A user while rules are being applied to it. */
class UserDraft {
  account: Account;
  selectors: [Selector, ...Selector[]];

  constructor({ account, selectors: [first, ...more] }: User) {
    this.account = account;
    this.selectors = [first.copy(), ...more];
  }

  apply(rule: string, check: CommandRuleCheck | null): void {
    const [first] = this.selectors;
    switch (rule.toLowerCase()) {
      case 'on':
        return this.#set({ isEnabled: true });
      case 'off':
        return this.#set({ isEnabled: false });
      case 'nopass':
        return this.#set({ needsNoPassword: true, passwords: [] });
      case 'resetpass':
        return this.#set({ needsNoPassword: false, passwords: [] });
      case 'sanitize-payload':
        return this.#set({ isSanitized: true });
      case 'skip-sanitize-payload':
        return this.#set({ isSanitized: false });
      case 'clearselectors':
        this.selectors = [first];
        return;
      case 'reset':
        this.account = newAccount;
        this.selectors = [new Selector()];
        return;
    }
    const value = rule.slice(1);
    if (rule.startsWith('>')) this.#addPassword(hashPassword(value));
    else if (rule.startsWith('#')) this.#addPassword(checkedHash(value));
    else if (rule.startsWith('<')) this.#removePassword(hashPassword(value));
    else if (rule.startsWith('!')) this.#removePassword(checkedHash(value));
    else if (rule.startsWith('(') && rule.endsWith(')')) {
      this.selectors.push(selectorOf(selectorRules(rule), check));
    } else first.apply(rule, check);
  }

  #set(change: Partial<Account>): void {
    this.account = { ...this.account, ...change };
  }

  #addPassword(hash: string): void {
    const { passwords } = this.account;
    const isKnown = passwords.includes(hash);
    this.#set({ needsNoPassword: false, passwords: isKnown ? passwords : [...passwords, hash] });
  }

  #removePassword(hash: string): void {
    const { passwords } = this.account;
    if (!passwords.includes(hash)) throw new RuleError('noSuchPassword');
    this.#set({ passwords: passwords.filter((one) => one !== hash) });
  }
}

function selectorOf(rules: readonly string[], check: CommandRuleCheck | null): Selector {
  const selector = new Selector();
  for (const rule of rules) selector.apply(rule, check);
  return selector;
}

function checkedHash(text: string): string {
  if (!isPasswordHash(text)) throw new RuleError('hash');
  return text;
}
