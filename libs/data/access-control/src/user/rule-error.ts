/** Why Redis refuses a rule of a user. */
export type RuleFault =
  | 'unknown'
  | 'syntax'
  | 'hash'
  | 'database'
  | 'firstArgument'
  | 'allKeys'
  | 'allChannels'
  | 'noSuchPassword'
  | 'tooLong';

const pointless = (what: string, flag: string, reset: string): string =>
  `Adding a pattern after the * pattern (or the '${flag}' flag) is not valid and does not have ` +
  `any effect. Try '${reset}' to start with an empty list of ${what}`;

// Redis's wording, because clients compare it.
const texts: Readonly<Record<RuleFault, string>> = {
  unknown: 'Unknown command or category name in ACL',
  syntax: 'Syntax error',
  hash: 'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
  database: 'The provided database ID is out of range',
  firstArgument: 'Allowing first-arg of a subcommand is not supported',
  allKeys: pointless('patterns', 'allkeys', 'resetkeys'),
  allChannels: pointless('channels', 'allchannels', 'resetchannels'),
  noSuchPassword: 'The password you are trying to remove from the user does not exist',
  tooLong: 'The rules of a user may take 1 MiB at most',
};

/** A rule cannot be applied. It has no stack trace, because it is not a bug. */
export class RuleError {
  readonly fault: RuleFault;

  constructor(fault: RuleFault) {
    this.fault = fault;
  }

  get message(): string {
    return texts[this.fault];
  }

  /** Whether the same rule may be valid for a user with other rules. */
  get dependsOnUser(): boolean {
    return !['unknown', 'syntax', 'hash', 'database', 'firstArgument'].includes(this.fault);
  }
}
