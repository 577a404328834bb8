import { expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import { ClusterIdentity } from '../cluster-identity.ts';
import { EnabledFeatures } from '../enabled-features.ts';
import { PinnedDatabases } from './pinned-databases.ts';

function emptyState() {
  const keyspace = new Keyspace();
  const cluster = new ClusterIdentity();
  const features = new EnabledFeatures(keyspace);
  return { keyspace, cluster, features, pinned: new PinnedDatabases(keyspace, cluster, features) };
}

it('a new shard takes the list, and shuts out releases that do not know such lists', () => {
  const { pinned, features } = emptyState();
  pinned.pin([0, 3], true);
  expect([pinned.list, features.list()]).toEqual([[0, 3], ['pinnedDatabases']]);
});

it.each(['an id', 'a key'])('a shard with %s keeps its list, unless it is the only one', (what) => {
  const { pinned, cluster, keyspace } = emptyState();
  if (what === 'an id') cluster.name('cluster');
  else keyspace.databases[1]?.put('key', 'value');
  pinned.pin([1], true);
  expect(pinned.list).toEqual([]);
  pinned.pin([1], false);
  expect(pinned.list).toEqual([1]);
});
