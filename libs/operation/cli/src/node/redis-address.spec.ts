import { expect, it } from '@jest/globals';
import type { CliEnvironment } from '../cli-environment.ts';
import { redisAddress } from './redis-address.ts';

/** The settings are those that all members share, so they have no id. */
function addressAmong(members: string, isAnyNode: boolean) {
  const env = { KIWI_CLUSTER_ENABLED: 'true', KIWI_CLUSTER_MEMBERS: members };
  return redisAddress({}, { env } as Partial<CliEnvironment> as CliEnvironment, { isAnyNode });
}

it.each([
  [true, { host: '198.51.100.1', port: 7001 }],
  [false, { host: '127.0.0.1', port: 7002 }],
])('if it is %s that any node will do, a command uses %j', async (isAnyNode, address) => {
  const members = '1:198.51.100.1:7001,2:127.0.0.1:7002';
  expect(await addressAmong(members, isAnyNode)).toMatchObject(address);
});

it('a command that needs a node of this machine says so if there is none', async () => {
  await expect(addressAmong('1:198.51.100.1:7001', false)).rejects.toThrow('KIWI_NODE_ID');
});
