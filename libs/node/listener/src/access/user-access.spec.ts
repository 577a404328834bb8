import { expect, it, jest } from '@jest/globals';
import { UserAccess } from './user-access.ts';
import type { UserAccessOptions } from './user-access.ts';

it('a password is not called wrong before shard 0 has told the users', () => {
  const onAuthenticationFailed = jest.fn();
  const context = {
    access: { admits: () => true },
    shards: { users: { areKnown: false } },
    audit: { authenticationFailed: onAuthenticationFailed },
  } as unknown as UserAccessOptions['context'];
  const access = new UserAccess({ context, isMember: () => false, publicMetrics: true });
  const caller = { host: '127.0.0.1', authorization: `Basic ${btoa('default:secret')}` };
  expect(access.refusalOf('change', caller)?.reason).toBe('no_leader');
  expect(access.refusalOf('metrics', caller)).toBeNull();
  expect(onAuthenticationFailed).not.toHaveBeenCalled();
});
