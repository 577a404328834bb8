import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const member = ['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7379'];

it('reads the preferred leaders, which may join later', () => {
  const file = { name: 'kiwi.toml', text: '[cluster]\npreferred_leaders = [1, 4]' };
  expect(parseConfig({ env: {}, argv: member, file }).cluster.preferredLeaders).toEqual([1, 4]);
});

it.each(['0', 'west', '1.5', '99999999999999'])('refuses the preferred leader %s', (id) => {
  const argv = [...member, `--preferred-leaders=1,${id}`];
  expect(() => parseConfig({ env: {}, argv })).toThrow('ids of nodes');
});
