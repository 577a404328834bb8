// Each cluster has four `ports` for cluster clients. The first two have half of the slots each.
// `prepare` makes the other two ready, and `reshard` resolves when they have a quarter each.
import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { withClient } from '../common/client.ts';
import { newestRedis, versionOf } from '../common/environment.ts';
import { pause } from '../common/program.ts';
import { Server } from '../common/server.ts';

const pollMs = 50;
const patienceMs = 1_800_000;
const transfers = [
  { from: 0, to: 2, first: 4096, last: 8191 },
  { from: 1, to: 3, first: 12_288, last: 16_383 },
];

export const clusters = {
  kiwi,
  redis: (directory, _, cleanup) =>
    redisCluster('Redis', newestRedis().program, directory, cleanup, (ports, { to, first, last }) =>
      call(ports[to], 'CLUSTER', 'MIGRATION', 'IMPORT', first, last),
    ),
  valkey: (directory, _, cleanup) =>
    redisCluster('Valkey', 'valkey-server-9.1', directory, cleanup, async (ports, transfer) => {
      const { from, to, first, last } = transfer;
      const id = await call(ports[to], 'CLUSTER', 'MYID');
      await call(ports[from], 'CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', first, last, 'NODE', id);
    }),
};

function call(port, ...args) {
  return withClient(port, (client) => client.call(...args));
}

async function until(isDone, what) {
  for (const endMs = Date.now() + patienceMs; !(await isDone()); await pause(pollMs)) {
    if (Date.now() > endMs) throw new Error(`${what} does not end.`);
  }
}

async function kiwi(directory, nodeFlags, cleanup) {
  const [port] = await freePorts(1, 4);
  const start = async (shards) => {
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
      const phase = async () => (await (await fetch(route)).json()).change.phase;
      await until(async () => (await phase()) === 'done' || pause(4 * pollMs), 'The resharding');
    },
    stop: () => server.kill(),
  };
}

async function redisCluster(name, program, directory, cleanup, migrate) {
  const version = /v=([\d.]+)/.exec(versionOf(program) ?? '')?.[1];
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
  await call(ports[0], 'CLUSTER', 'ADDSLOTSRANGE', 0, 8191);
  await call(ports[1], 'CLUSTER', 'ADDSLOTSRANGE', 8192, 16_383);
  for (const i of [1, 2, 3])
    await call(ports[0], 'CLUSTER', 'MEET', '127.0.0.1', ports[i], busPorts[i]);
  const infos = () => Promise.all(ports.map((port) => call(port, 'CLUSTER', 'INFO')));
  const isFormed = (info) => /state:ok/.test(info) && /known_nodes:4/.test(info);
  await until(async () => (await infos()).every(isFormed), `The founding of ${name}`);
  return {
    name: `${name} ${version}`,
    ports,
    prepare: () => undefined,
    async reshard() {
      await Promise.all(transfers.map((transfer) => migrate(ports, transfer)));
      // Other nodes may hear of it much later, which must not count.
      const isOwned = async ({ to, first, last }) =>
        new RegExp(`myself.* ${first}-${last}`).test(await call(ports[to], 'CLUSTER', 'NODES'));
      for (const transfer of transfers) await until(() => isOwned(transfer), 'The migration');
    },
    stop,
  };
}
