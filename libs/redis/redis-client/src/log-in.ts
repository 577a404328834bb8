/** A user and a password as byte strings. Without a user, the password is that of `default`. */
export interface Credentials {
  readonly user: string | null;
  readonly password: string | null;
}

const explanations = {
  refused: 'it refused the password',
  required: 'it needs a password',
  unusable: 'it cannot be used',
} as const;

/** The server answers, but does not let this client in. */
export class LoginError extends Error {
  override readonly name = 'LoginError';
  readonly reason: keyof typeof explanations;
  /** The server's error, without the leading `-`. */
  readonly reply: string;

  constructor(reason: keyof typeof explanations, line: string) {
    const reply = line.replace(/^-/, '');
    super(`${explanations[reason]}: ${reply}`);
    this.reason = reason;
    this.reply = reply;
  }
}

/**
 * Sends the password, if there is one, and checks with PING that the server accepts commands.
 *
 * @param ask sends a command and returns the first line of its reply
 * @throws LoginError
 */
export async function logIn(
  ask: (...args: readonly string[]) => Promise<string>,
  { user, password }: Credentials,
): Promise<void> {
  if (password !== null) {
    const reply = await ask('AUTH', ...(user === null ? [] : [user]), password);
    if (!reply.startsWith('+')) throw new LoginError('refused', reply);
  }
  const greeting = await ask('PING');
  if (greeting.startsWith('+')) return;
  throw new LoginError(greeting.startsWith('-NOAUTH') ? 'required' : 'unusable', greeting);
}
