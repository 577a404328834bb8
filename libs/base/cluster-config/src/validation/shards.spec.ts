import { expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const parse = (flags: string) => parseConfig({ env: {}, argv: `--shards=4 ${flags}`.split(' ') });
const member = '--cluster-enabled=true --node-id=1 --cluster-secret=0123456789abcdef';

it('reads the zones of machines', () => {
  const { cluster } = parse(
    `${member} --cluster-members=1:a:7379,2:b:7379 --cluster-zones=1:west,2:east`,
  );
  expect(cluster).toMatchObject({
    shards: 4,
    replicas: 3,
    zones: [
      { id: 1, zone: 'west' },
      { id: 2, zone: 'east' },
    ],
  });
});

it.each([
  { file: { name: 'kiwi.toml', text: '[cluster]\npinned_databases = [10, 2, 10]' } },
  { env: { KIWI_CLUSTER_PINNED_DATABASES: '10 2' } },
  { argv: ['--pinned-databases', '10,2'] },
])('reads the pinned databases from %j', (source) => {
  expect(parseConfig({ env: {}, argv: [], ...source }).cluster.pinnedDatabases).toEqual([2, 10]);
});

it.each([
  ['--pinned-databases=1,16', 'numbers of databases, from 0 to 15'],
  ['--shards=1 --pinned-databases=jobs', 'numbers of databases, from 0 to 15'],
  ['--port=0', 'a port from 1 to 65532'],
  ['--server-admin-port=7382', 'a port at least 4 away'],
  ['--cluster-zones=west', '"id:zone"'],
  ['--cluster-enabled=true --node-id=1 --cluster-members=1:a:7379', 'cluster.secret'],
  [`${member} --cluster-members=1:a:7379,2:a:7380`, 'ports at least 4 apart'],
  [`${member} --cluster-members=1:a:7379,1000:b:7379`, 'ids up to 999'],
  [`${member} --cluster-members=1:a:7379,2:b:7379 --cluster-zones=1:z,2:z`, 'at least 2 zones'],
])('refuses %s', (flags, advice) => {
  expect(() => parse(flags)).toThrow(advice);
});

it.each([
  [[], false],
  [['--shards=2'], true],
  [['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7379'], true],
  [['--kiwi-cluster-discovery=yes'], true],
])('a node with the flags %j answers cluster discovery: %s', (argv, isOn) => {
  expect(parseConfig({ env: {}, argv }).server.clusterDiscovery).toBe(isOn);
});
