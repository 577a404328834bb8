/** `CONFIG SET requirepass`, which replaces the passwords of `default` in the log. */
import { hashPassword } from '@kiwi/access-control';
import { pause } from '@kiwi/kernel';
import { passwordChange } from '@kiwi/state-machine';
import type { ParameterChange } from '@kiwi/state-machine';
import type { Services } from '../../session/server-context.ts';

export const passwordPending =
  'TRYAGAIN The cluster has not decided about the configured users and password of this node yet';

/** The password in a call of CONFIG SET. Undefined if it sets none. */
export function passwordIn(args: readonly string[]): string | undefined {
  const at = args.findIndex((arg, i) => i >= 2 && i % 2 === 0 && /^requirepass$/i.test(arg));
  return at < 0 ? undefined : args[at + 1];
}

/** What a valid CONFIG SET logs for its password. That is nothing while a member runs 1.4. */
export function passwordChangesIn(
  { parameters }: Services<'parameters'>,
  args: readonly string[],
): ParameterChange[] {
  const password = passwordIn(args);
  if (password === undefined || !parameters.log.keepsPasswords) return [];
  return [passwordChange(password === '' ? null : hashPassword(password))];
}

/** Whether the log lacks the password of a CONFIG SET that has just run. */
export function lacksPassword(
  { access, parameters }: Services<'access' | 'parameters'>,
  args: readonly string[],
): boolean {
  const password = passwordIn(args);
  if (password === undefined) return false;
  if (!parameters.log.keepsPasswords) return true;
  // The switch may have come between the decision not to log it and now.
  const { needsNoPassword, passwords } = access.configured.inForce.default.account;
  return password === '' ? !needsNoPassword : !passwords.includes(hashPassword(password));
}

type Context = Services<
  'access' | 'clock' | 'coordinator' | 'node' | 'parameters' | 'persistence' | 'shards'
>;

/** Waits until nothing older can undo a new password. Resolves with an error line or null. */
export async function prepareForPassword(context: Context): Promise<string | null> {
  const { access, clock, coordinator, node, parameters, persistence, shards } = context;
  if (shards === null && (persistence.loading !== null || !node.isMember)) return null;
  // A node that lags must not take its cluster for one that is still being upgraded.
  const failure = await access.catchUp.run();
  if (failure !== null || !parameters.log.keepsPasswords) return failure;
  while (access.configured.arePending) {
    const timeout = pause(clock, coordinator.requestTimeoutMs).then(() => false);
    const settled = access.configured.settled.then(() => true);
    if (!(await Promise.race([settled, timeout]))) return passwordPending;
  }
  return null;
}

/**
 * While a member runs 1.4, each node keeps its own `requirepass`. This tells whether such a change
 * is in force, as an error line or null.
 * @param gap the processes that have missed it
 */
export async function faultOfUnloggedPassword(
  { access, node, parameters, shards }: Context,
  gap: string | null,
): Promise<string | null> {
  // A silent machine may still serve clients, and would admit them without the new password.
  if (gap !== null) return `INDETERMINATE ${gap}. The others have the new password`;
  if (shards === null && !node.isMember) return null;
  const isSure = (await access.catchUp.run()) === null && !parameters.log.keepsPasswords;
  return isSure ? null : 'INDETERMINATE Another change may have overtaken the password; repeat it';
}
