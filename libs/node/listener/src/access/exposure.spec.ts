import { expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { exposureOf } from './exposure.ts';

interface Situation {
  readonly flags?: readonly string[];
  readonly hasPassword?: boolean;
  readonly isProtected?: boolean;
}

function sampleOf({ flags = [], hasPassword, isProtected }: Situation) {
  const argv = [
    '--cluster-enabled=true',
    '--node-id=1',
    '--cluster-members=1:10.0.0.1:7379',
    '--cluster-secret-file=secret',
    ...flags,
  ];
  return exposureOf(
    parseConfig({ env: {}, argv }),
    {
      access: { defaultUser: { isOpen: !hasPassword } },
      settings: { protectedMode: isProtected === true },
    },
    null,
  );
}

const network = ['--server-binding=10.0.0.1'];

it.each<[string, Situation, boolean]>([
  ['in the network', { flags: network }, true],
  ['on its own machine', {}, false],
  ['with a second address', { flags: ['--bind', '127.0.0.1', '-10.0.0.1'] }, true],
  ['with a password', { flags: network, hasPassword: true }, false],
  ['in protected mode', { flags: network, isProtected: true }, false],
  [
    'with members in the network',
    { flags: ['--server-raft-port=7379', '--server-port=7000', '--server-raft-binding=10.0.0.1'] },
    false,
  ],
])('a node %s', (_, situation, isOpenToClients) => {
  expect(sampleOf(situation)).toEqual({
    isOpenToClients,
    certificateExpiresAtMs: null,
  });
});
