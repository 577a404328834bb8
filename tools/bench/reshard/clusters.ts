import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { call } from '../common/client.ts';
import { newestRedis, redisVersionOf } from '../common/environment.ts';
import { freePort } from '../common/ports.ts';
import { pause } from '../common/program.ts';
import type { Cleanup } from '../common/program.ts';
import { Server } from '../common/server.ts';

export interface Cluster {
  name: string;
  /** Four, for cluster clients. The first two have half of the slots each. */
  ports: number[];
  /** Makes the other two ready. */
  prepare?(): Promise<void>;
  /** Resolves when all have a quarter each. */
  reshard(): Promise<void>;
  stop(): Promise<unknown>;
}

type Create = (directory: string, nodeFlags: string[], cleanup: Cleanup) => Promise<Cluster>;
type Transfer = (typeof transfers)[number];

const pollMs = 50;
const patienceMs = 1_800_000;
const transfers = [
  { from: 0, to: 2, first: 4096, last: 8191 },
  { from: 1, to: 3, first: 12_288, last: 16_383 },
];

export const clusters: Record<'kiwi' | 'redis' | 'valkey', Create> = {
  kiwi,
  redis: (directory, _, cleanup) =>
    redisCluster('Redis', newestRedis().program, directory, cleanup, (ports, { to, first, last }) =>
      call(at(ports, to), 'CLUSTER', 'MIGRATION', 'IMPORT', first, last),
    ),
  valkey: (directory, _, cleanup) =>
    redisCluster('Valkey', 'valkey-server-9.1', directory, cleanup, async (ports, transfer) => {
      const { from, to, first, last } = transfer;
      const id = String(await call(at(ports, to), 'CLUSTER', 'MYID'));
      await call(at(ports, from), 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', first, last, 'NODE', id);
    }),
};

async function until(isDone: () => Promise<boolean>, what: string, everyMs = pollMs) {
  for (const endMs = Date.now() + patienceMs; !(await isDone()); await pause(everyMs)) {
    if (Date.now() > endMs) throw new Error(`${what} does not end.`);
  }
}

async function kiwi(directory: string, nodeFlags: string[], cleanup: Cleanup): Promise<Cluster> {
  const port = await freePort(4);
  const start = async (shards: number) => {
    const flags = [`--shards=${shards}`, '--server-mode=redirect', ...nodeFlags];
    const started = Server.kiwi(port, directory, flags);
    cleanup(() => started.kill());
    started.launch();
    const isReady = () =>
      fetch(`http://127.0.0.1:${port}/readyz`).then(
        ({ ok }) => ok,
        () => false,
      );
    await until(isReady, 'The start of Kiwi');
    return started;
  };
  const route = `http://127.0.0.1:${port}/cluster/reshard`;
  let server = await start(2);
  return {
    name: 'Kiwi',
    ports: [0, 1, 2, 3].map((shard) => port + shard),
    async prepare() {
      await server.stop();
      server = await start(4);
    },
    async reshard() {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
      const answer = await fetch(route, { ...request, body: JSON.stringify({ shards: 4 }) });
      if (!answer.ok) throw new Error(`Kiwi refuses: ${await answer.text()}`);
      const isDone = async () => {
        const { change } = (await (await fetch(route)).json()) as { change: { phase: string } };
        return change.phase === 'done';
      };
      await until(isDone, 'The resharding', 5 * pollMs);
    },
    stop: () => server.kill(),
  };
}

async function redisCluster(
  name: string,
  program: string,
  directory: string,
  cleanup: Cleanup,
  migrate: (ports: number[], transfer: Transfer) => Promise<unknown>,
): Promise<Cluster> {
  const version = redisVersionOf(program);
  if (version === undefined) throw new Error(`There is no ${program} on the PATH.`);
  const all = await freePorts(8);
  const ports = all.slice(0, 4);
  const busPorts = all.slice(4);
  const servers = ports.map((port, i) =>
    Server.program(program, port, join(directory, String(i)), [
      '--save',
      '',
      '--appendonly',
      'yes',
      '--appendfsync',
      'always',
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      String(busPorts[i]),
    ]),
  );
  const stop = () => Promise.all(servers.map((server) => server.kill()));
  cleanup(stop);
  await Promise.all(servers.map((server) => server.start(['PING'])));
  for (const [i, port] of ports.entries()) await call(port, 'CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
  await call(at(ports, 0), 'CLUSTER', 'ADDSLOTSRANGE', 0, 8191);
  await call(at(ports, 1), 'CLUSTER', 'ADDSLOTSRANGE', 8192, 16_383);
  for (const i of [1, 2, 3])
    await call(at(ports, 0), 'CLUSTER', 'MEET', '127.0.0.1', at(ports, i), at(busPorts, i));
  const infos = () => Promise.all(ports.map((port) => call(port, 'CLUSTER', 'INFO')));
  const isFormed = (info: string) => /state:ok/.test(info) && /known_nodes:4/.test(info);
  await until(async () => (await infos()).map(String).every(isFormed), `The founding of ${name}`);
  return {
    name: `${name} ${version}`,
    ports,
    async reshard() {
      await Promise.all(transfers.map((transfer) => migrate(ports, transfer)));
      // Other nodes may hear of it much later, which must not count.
      const isOwned = async ({ to, first, last }: Transfer) =>
        new RegExp(`myself.* ${first}-${last}`).test(
          String(await call(at(ports, to), 'CLUSTER', 'NODES')),
        );
      for (const transfer of transfers) await until(() => isOwned(transfer), 'The migration');
    },
    stop,
  };
}
