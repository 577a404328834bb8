import { beforeEach, expect, it, jest } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { foundingMap, withMachine, withShard } from '@kiwi/sharding';
import { Gossip } from './gossip.ts';
import type { ShardPeers } from './shard-peers.ts';
import { foundedMap, VirtualMachines } from './testing/virtual-machines.ts';

let machines: VirtualMachines;
beforeEach(() => void (machines = new VirtualMachines()));

const names = { addresses: async (host: string) => [host], targets: async () => [] };

function gossip(peers: ShardPeers, seeds: readonly string[] = [], logger = silentLogger): void {
  new Gossip(peers, seeds, logger, { clock: machines.clock, network: { names } }).start();
}

function elect(peers: ShardPeers, term: number): void {
  peers.merge(withShard(peers.map, 1, { ...peers.recordOf(1), term, leader: 2 }));
}

it('changes that come together reach the others at once, in one exchange', async () => {
  const one = machines.start(1);
  const two = machines.start(2);
  const three = machines.start(3);
  gossip(one);
  await machines.time.advance(100);
  machines.calls.length = 0;
  for (const term of [1, 2, 3]) elect(one, term);
  await machines.time.advance(20);
  expect([two.recordOf(1).term, three.recordOf(1).term]).toEqual([3, 3]);
  expect(machines.calls).toEqual(['m1 gossip m2', 'm1 gossip m3']);
});

it('a machine with the same map is asked every third second, unless its link has failed', async () => {
  for (const id of [2, 3]) machines.start(id);
  gossip(machines.start(1));
  await machines.time.advance(100);
  machines.calls.length = 0;
  machines.failedHosts.add('m3');
  await machines.time.advance(6_000);
  const callsTo = (host: string) => machines.calls.filter((call) => call.endsWith(host)).length;
  expect([callsTo('m2'), callsTo('m3')]).toEqual([2, 6]);
});

it('a silent machine delays no other, has one call in flight, and catches up', async () => {
  const one = machines.start(1);
  const two = machines.start(2);
  gossip(one);
  elect(one, 1);
  await machines.time.advance(20);
  expect(two.recordOf(1).term).toBe(1);
  await machines.time.advance(2_900);
  expect(machines.calls.filter((call) => call.endsWith('m3'))).toHaveLength(1);
  const three = machines.start(3);
  await machines.time.until(() => three.recordOf(1).term === 1, 2_000);
});

it('a machine that has moved is found through a seed', async () => {
  const one = machines.start(1);
  const moved = withMachine(foundedMap, { ...one.machine(2), host: 'new', version: 1 });
  machines.start(2, moved, 'new');
  gossip(one, ['new:7379']);
  await machines.time.until(() => one.machine(2).host === 'new', 4_000);
});

it('a machine without a cluster id asks no seed, which might be of another cluster', async () => {
  machines.start(2, foundedMap, 'stranger');
  gossip(machines.start(1, { ...foundedMap, clusterId: '' }), ['stranger:7379']);
  await machines.time.advance(10_000);
  expect(machines.calls).not.toContain('m1 gossip stranger');
});

it('a new machine asks every second until it is added, and logs a refusal once', async () => {
  const logger = { ...silentLogger, info: jest.fn(), warn: jest.fn() };
  machines.hosts.set('m1', () => Promise.reject(new Error('not now')));
  gossip(machines.start(4, foundingMap([], 3, 3)), ['m1:7379'], logger);
  await machines.time.advance(2_500);
  machines.hosts.set('m1', (_, address) => ({ nodeId: 4, address }));
  await machines.time.advance(10_000);
  expect(machines.calls).toEqual(Array(4).fill('m4 addMachine m1'));
  expect(logger.warn.mock.calls).toEqual([['join_failed', { reason: 'not now' }]]);
  expect(logger.info.mock.calls).toEqual([['joined', { address: 'm4:7379' }]]);
});

it('a new machine asks to be added although it has got the map that was meant for a lost one', async () => {
  machines.hosts.set('m2', (_, address) => ({ nodeId: 4, address }));
  gossip(machines.start(4, foundedMap, 'm1'), ['m2:7379']);
  await machines.time.advance(100);
  expect(machines.calls).toContain('m1 addMachine m2');
});

it('a malformed map changes nothing', async () => {
  const one = machines.start(1);
  const shards = foundedMap.shards.map(() => ({ term: 9, version: 0 }));
  machines.hosts.set('m2', () => ({ ...foundedMap, shards }));
  gossip(one);
  await machines.time.advance(2_000);
  expect(one.map).toBe(foundedMap);
});
