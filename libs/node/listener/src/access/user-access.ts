import { parseBasic } from '@kiwi/admin-api';
import type { AccessPurpose, AccessRefusal, AdminAccess, AdminCaller } from '@kiwi/admin-api';
import { catchesUpSoon, mayCatchUp, protectedModeText } from '@kiwi/redis-server';
import type { ServerContext } from '@kiwi/redis-server';

export interface UserAccessOptions {
  readonly context: Pick<
    ServerContext,
    'access' | 'shards' | 'statistics' | 'audit' | 'clock' | 'coordinator' | 'node' | 'persistence'
  >;
  /** Whether a proof comes from a node that knows the cluster's secret. */
  readonly isMember: (proof: string | undefined) => boolean;
  /** Whether all members have the secret. Default: they have none. */
  readonly hasSecret?: () => boolean;
  /** Whether metrics need no password. */
  readonly publicMetrics: boolean;
}

const unauthenticated = (message: string): AccessRefusal => ({
  reason: 'unauthenticated',
  message: `${message} Send the name and password of a user by Basic authentication (curl --user default:PASSWORD).`,
});

/** Lets the users of the Redis protocol use the admin API, with the same passwords. */
export class UserAccess implements AdminAccess {
  readonly #options: UserAccessOptions;

  constructor(options: UserAccessOptions) {
    this.#options = options;
  }

  async catchUp(purpose: AccessPurpose, caller: AdminCaller): Promise<void> {
    const { context, isMember, publicMetrics } = this.#options;
    if (purpose === 'health' || purpose === 'identity' || isMember(caller.memberProof)) return;
    const isPublic = purpose === 'read' || (purpose === 'metrics' && publicMetrics);
    if (isPublic && caller.authorization === undefined) return;
    if (!context.access.catchUp.isNeedless && mayCatchUp(context)) await catchesUpSoon(context);
  }

  refusalOf(purpose: AccessPurpose, caller: AdminCaller): AccessRefusal | null {
    const { context, isMember, publicMetrics } = this.#options;
    const { access } = context;
    if (purpose === 'health' || purpose === 'identity' || isMember(caller.memberProof)) return null;
    if (purpose === 'member' && this.#options.hasSecret?.() === true) {
      return { reason: 'denied', message: "This is for members, who know the cluster's secret." };
    }
    if (!access.admits(caller.host)) return { reason: 'denied', message: protectedModeText };
    if (purpose === 'read' || (purpose === 'metrics' && publicMetrics)) return null;
    if (context.shards?.users.areKnown === false) {
      const message = 'Shard 0, which keeps the users, has not answered yet. Try again.';
      return { reason: 'no_leader', message };
    }
    const { defaultUser } = access;
    if (caller.authorization === undefined && !defaultUser.isOpen) {
      return unauthenticated('This needs a password.');
    }
    const user =
      caller.authorization === undefined ? defaultUser : this.#logIn(caller.authorization, caller);
    if (user === null) return unauthenticated('The name or the password is wrong.');
    // Anybody can be a user without a password, so that counts only if the data is open anyway.
    if (purpose === 'names' && user.isOpen && !access.check.readsAllKeys(user)) {
      return unauthenticated('This needs a password.');
    }
    const needsOnlyLogin = purpose === 'metrics' || purpose === 'names' || purpose === 'user';
    if (needsOnlyLogin || access.mayAdminister(user)) return null;
    const message = `The user "${user.name}" may not change the cluster; that needs +@admin.`;
    return { reason: 'denied', message };
  }

  #logIn(authorization: string, { host = '?' }: AdminCaller) {
    const { context } = this.#options;
    const { name, password } = parseBasic(authorization);
    const user = context.access.authenticate(name, password);
    if (user !== null) return user;
    context.statistics.authenticationFailures++;
    const isKnown = context.access.find(name) !== undefined;
    context.audit.authenticationFailed(
      host.includes(':') ? `[${host}]` : host,
      isKnown ? name : null,
    );
    return null;
  }
}

/** The login of `default`, by which a peer of Kiwi 1.4 without the secret knows a member. */
export function basicAuthorization(requirepass: string): string | null {
  if (requirepass === '') return null;
  return `Basic ${Buffer.from(`default:${requirepass}`, 'latin1').toString('base64')}`;
}
