import * as users from '../../scenarios/cases/users.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes that let a node decide by outdated users. */
export const userMutants: readonly Mutant[] = [
  {
    name: 'users-missing-in-snapshot',
    mistake: 'A node keeps its own users when a checkpoint replaces the state.',
    scenario: users.userInSnapshot,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'this.users.replaceWith(state.users)',
    replace: 'undefined',
  },
  {
    name: 'users-change-not-announced',
    mistake: 'A change of users is acknowledged before the other shards have heard of it.',
    scenario: users.rightIsRemoved,
    file: 'libs/redis/redis-shards/src/spanning/all-shards.ts',
    find: 'if (!isError(reply)) await router.network.users.refreshEverywhere();',
    replace: '',
  },
  {
    name: 'users-login-does-not-catch-up',
    mistake: 'A node that lags refuses a user whom another node has confirmed.',
    scenario: users.loginAtLaggingMember,
    file: 'libs/redis/redis-server/src/commands/connection/auth.ts',
    find: 'const isSure = user !== null && (',
    replace: 'const isSure = user === null || (',
  },
  {
    name: 'users-early-login-stays',
    mistake: 'A login with a revoked password outlasts the catching up of a restarted node.',
    scenario: users.loginBeforeCatchingUp,
    file: 'libs/redis/redis-server/src/session/session-access.ts',
    find: 'if (logins.some(isRefused)) this.#session.destroy();',
    replace: 'return;',
  },
];
