import { expect, it } from '@jest/globals';
import { mergeMaps, foundingMap, hasClusterPorts } from '@kiwi/sharding';
import { foundingMachines } from '../members.ts';
import { parseConfig } from '../parse-config.ts';

const parse = (flags: string) => parseConfig({ env: {}, argv: flags.split(' ') });
const member = (members: string) =>
  `--cluster-enabled=true --node-id=1 --cluster-secret=0123456789abcdef --cluster-members=${members}`;
const apart = member('1:a:7379,2:b:7379');

it.each([
  ['--port=7379', 0, 0],
  ['--port=0', 0, 0],
  ['--shards=4', 17_379, 0],
  ['--server-cluster-port=9000', 0, 0],
  ['--server-cluster-port=9000 --shards=2', 9000, 0],
  [apart, 0, 27_379],
  [`${apart} --shards=4`, 17_379, 27_379],
  [`${apart} --shards=4 --server-mode=redirect`, 0, 27_379],
  [`${apart} --shards=4 --server-cluster-port=0 --server-replica-port=9000`, 0, 9000],
  // The cluster ports stay below the ephemeral ones, and all stay within the possible ones.
  ['--shards=4 --port=22764', 32_764, 0],
  ['--shards=4 --port=22765', 12_765, 0],
  [`${member('1:a:65000')} --shards=4`, 55_000, 45_000],
  // They give way to the ports that the configuration names.
  [`${apart} --shards=4 --server-admin-port=17381`, 0, 27_379],
  [`${apart} --shards=4 --server-cluster-port=27379`, 27_379, 0],
  [member('1:a:7379,2:a:27379'), 0, 0],
  [member('1:a:7379,2:b:27379'), 0, 27_379],
  [`${member('1:a:7379,2:a:17379')} --shards=4`, 0, 0],
  // Nobody has mapped them.
  [`${apart} --shards=4 --cluster-announce-port=8000`, 0, 0],
  [`${apart} --shards=4 --cluster-announce-port=7379`, 17_379, 27_379],
])('%s has the cluster port %d and the replica port %d', (flags, cluster, replica) => {
  const { clusterPort, replicaPort } = parse(flags).server;
  expect([clusterPort.port, replicaPort.port]).toEqual([cluster, replica]);
});

it.each([
  ['--server-cluster-port=7379', 'a port other than'],
  ['--shards=4 --server-cluster-port=7382', 'a port at least 4 away'],
  ['--shards=4 --server-cluster-port=65533', 'a port up to 65532'],
  ['--shards=4 --server-cluster-port=9000 --server-replica-port=9003', 'a port at least 4 away'],
  ['--server-replica-port=7379', 'a port other than'],
])('refuses %s', (flags, text) => {
  expect(() => parse(flags)).toThrow(text);
});

it('lets a machine that has lost its disk learn that the others have no cluster ports', () => {
  const assumed = foundingMap(foundingMachines(parse(`${apart} --shards=4`)), 4, 2);
  const machines = assumed.machines.map((one) => ({ ...one, clusterPort: undefined }));
  const stored = { ...assumed, machines };
  const maps = [assumed, mergeMaps(assumed, stored), mergeMaps(stored, assumed)];
  expect(maps.map(hasClusterPorts)).toEqual([true, false, false]);
});
