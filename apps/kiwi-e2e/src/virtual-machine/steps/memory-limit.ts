import { equal, match, ok } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { metricOf, redisCli, untilHealthy, untilReady } from './probes.ts';

const first = '10.4.0.11:7379';
const second = '10.4.0.12:7379';

/** With data on disk, `maxmemory` ends the filling, above the container's limit. */
const variants = {
  'default settings': '',
  'data on disk': '--storage-memory-bytes 64mb --maxmemory 600mb',
  shards: '--shards 2',
  'I/O threads': '--io-threads 3',
};

/** The kernel kills nothing in a full node that has 512 MiB, whatever else the node has to do. */
export async function memoryLimit(guest: Guest): Promise<void> {
  await guest.run('docker network create --subnet 10.4.0.0/24 limited');
  for (const [name, flags] of Object.entries(variants)) {
    console.log(`  With ${name}: ${await useAllMemory(guest, flags)}`);
  }
  await guest.run('docker network rm limited');
}

async function useAllMemory(guest: Guest, flags: string): Promise<string> {
  await guest.run('rm -rf /backup && install --directory --owner=1000 /backup');
  await start(guest, 1, `${flags} --cluster-members 1:${first}`);
  await untilReady(guest, first);
  const set = `redis-benchmark -h ${hostOf(first)} -p 7379 -a $KIWI_REQUIREPASS -q -t set -c 8 \
    -r 1000000000`;
  // Large values alone would stop at the heap limit, which is far below the memory limit. With
  // shards, these few already fill the node.
  await guest.attempt(`${set} -d 20000 -n 1500`);
  const filling = await guest.attempt(`${set} -d 4000 -P 8 -n 1000000`, 1800);
  match(filling.output, /Error from server: OOM/);

  await guest.run(`${redisCli(first)} CONFIG SET maxmemory-policy allkeys-lru
    ${set} -d 4000 -P 8 -n 8000`);
  match(await guest.run(`${redisCli(first)} INFO stats`), /^evicted_keys:[1-9]/m);
  await guest.run(`${redisCli(first)} SAVE`);
  await guest.until('docker exec limited-1 kiwi backup');

  await start(
    guest,
    2,
    `${flags} --cluster-join ${first} --cluster-announce-host ${hostOf(second)}`,
  );
  await untilReady(guest, second);
  ok((await metricOf(guest, second, 'kiwi_snapshots_installed_total')) > 0);
  const keys = await guest.run(`${redisCli(second)} DBSIZE`);

  for (const container of ['limited-1', 'limited-2']) {
    await untilHealthy(guest, container);
    const events = await guest.run(`docker exec ${container} cat /sys/fs/cgroup/memory.events`);
    match(events, /^oom_kill 0$/m);
    equal(await guest.run(`docker exec ${container} cat /sys/fs/cgroup/memory.max`), `${2 ** 29}`);
  }
  await guest.run('docker rm --force --volumes limited-1 limited-2');
  return `${keys} keys.`;
}

const hostOf = (address: string): string => address.split(':')[0] as string;

async function start(guest: Guest, id: 1 | 2, flags: string): Promise<void> {
  await guest.run(`docker run --detach --name limited-${id} --memory 512m --memory-swap 512m \
    --network limited --ip ${hostOf(id === 1 ? first : second)} --volume /backup:/backup \
    --env KIWI_REQUIREPASS --env KIWI_CLUSTER_SECRET kiwi:present \
    --cluster-enabled=true --cluster-node-id ${id} --backup-target /backup ${flags}`);
}
