import { EventEmitter } from 'node:events';
import { expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { markNewDirectory, memoryDisk, readOlderPeers } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import type { PeerStatus } from '@kiwi/raft-transport';
import { OlderPeers } from './older-peers.ts';

const member = ['--cluster-enabled', '--node-id=1', '--cluster-members=1:127.0.0.1:7379'];
const certificate = ['--tls-certificate=a.crt', '--tls-key=a.key', '--tls-ca=ca.crt'];

async function start({ isNew = false, flags = [] as string[], hasShards = false } = {}) {
  const argv = ['--data-dir=/d', ...member, ...certificate, ...flags];
  const configuration = parseConfig({ env: {}, argv });
  const disk = memoryDisk();
  for (const folder of ['/d', configuration.dataDirectory]) await disk.createDirectory(folder);
  if (isNew) await markNewDirectory(configuration.dataDirectory, disk);
  let tick = (): void => undefined;
  const schedule = (_: number, callback: () => void) => ((tick = callback), () => undefined);
  const world = { disk, clock: { ...realClock, schedule } };
  const shard = hasShards ? { index: 0 } : null;
  const node = { configuration, world, logger: silentLogger, shard };
  const peers = await OlderPeers.open(node);
  const links = new Map<string, PeerStatus>();
  const announced = new Map<string, { release: string; hadSecret?: boolean }>();
  const upgrade = { isFinalized: false, isComplete: false };
  peers.follow({
    transport: {
      get status() {
        return { state: 'started' as const, port: null, peers: [...links.values()] };
      },
      onPeerState: () => () => undefined,
    },
    announcements: { of: (id) => ({ host: 'h', port: 1, ...announced.get(id) }) },
    hasSecret: true,
    isFinalized: () => upgrade.isFinalized,
    isComplete: () => Promise.resolve(upgrade.isComplete),
  });
  const look = async () => {
    tick();
    await new Promise(setImmediate);
  };
  const meet = (id: string, isUnproven: boolean, release: string, hadSecret = false) => {
    const link = { id, address: '', roundTripMs: null, pendingBytes: 0 };
    links.set(id, { ...link, state: 'connected', isUnproven });
    announced.set(id, { release, hadSecret });
    return look();
  };
  const stored = () => readOlderPeers(configuration.dataDirectory, disk);
  return { peers, upgrade, look, meet, stored };
}

class Socket extends EventEmitter {
  isDestroyed = false;
  destroy(): void {
    this.isDestroyed = true;
  }
}

it('a directory that this release has created admits nobody who claims to be older', async () => {
  const { peers, meet } = await start({ isNew: true });
  await meet('2', true, '1.4');
  const answers = [peers.excuses(undefined), peers.excuses('2'), peers.admitsPlain(new Socket())];
  expect(answers).toEqual([false, false, false]);
});

it('a dialer may lack the secret only once a member has answered without it', async () => {
  const { peers, meet } = await start();
  expect([peers.excuses(undefined), peers.excuses('3')]).toEqual([true, false]);
  await meet('2', true, '1.4');
  expect(peers.excuses('3')).toBe(true);
  peers.dialedWithoutProof('3');
  // They have restarted with the secret, and their new announcements are still on their way.
  await meet('2', false, '1.4');
  await meet('3', false, '1.4');
  expect(peers.mayLackSecret).toBe(true);
});

it.each([
  ['a member of 1.4 proves', '1.4', false],
  ['an upgraded member reports', '2.0', true],
])('the secret stays required if %s that the cluster had it', async (_, release, hadSecret) => {
  const { peers, meet, stored } = await start();
  await meet('3', true, '1.4');
  await meet('2', false, release, hadSecret);
  expect([peers.excuses(undefined), peers.excuses('3')]).toEqual([false, false]);
  expect(await stored()).toBe('with-secret');
});

it('the switch ends both exceptions for good, and closes the plain connections', async () => {
  const { peers, upgrade, look, meet, stored } = await start();
  const socket = new Socket();
  await meet('2', true, '1.4');
  expect(peers.admitsPlain(socket)).toBe(true);
  upgrade.isFinalized = true;
  await look();
  expect([socket.isDestroyed, peers.admitsPlain(socket)]).toEqual([true, false]);
  expect([peers.excuses('2'), await stored()]).toEqual([false, 'none']);
});

it('shards demand the secret, and admit plain links until all machines are upgraded', async () => {
  const { peers, upgrade, look } = await start({ hasShards: true });
  upgrade.isFinalized = true;
  await look();
  expect([peers.mayLackSecret, peers.admitsPlain(new Socket())]).toEqual([false, true]);
  upgrade.isComplete = true;
  await look();
  expect(peers.admitsPlain(new Socket())).toBe(false);
});

it('a cluster that has demanded certificates admits no plain member', async () => {
  const { peers } = await start({ flags: ['--tls-client-certificates=required'] });
  expect(peers.admitsPlain(new Socket())).toBe(false);
});
