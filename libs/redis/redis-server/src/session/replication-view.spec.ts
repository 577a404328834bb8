import { afterEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { clusterDetectingClients } from '../commands/cluster/discovery.ts';
import type { ServerSettings } from '../settings.ts';
import { memberView } from '../testing/member-view.ts';
import { MemoryServer } from '../testing/memory-server.ts';

/** A server for each announced port: 700x is the main port of node x, and 900x its replica port. */
const ports = new Map<number, { server: MemoryServer; client: RespClient }>();
afterEach(async () => {
  for (const { server, client } of ports.values()) await client.close().then(() => server.stop());
  ports.clear();
});

/** Starts a node for each replica port, where 0 is none. Node 1 leads. */
async function start(replicaPorts: readonly number[], settings: Partial<ServerSettings> = {}) {
  const members = replicaPorts.map((replicaPort, i) => memberView(`${i + 1}`, { replicaPort }));
  for (const { id, port, replicaPort } of members) {
    const view = { nodeId: id, runId: id.padEnd(40, '0'), clustered: members.length > 1, members };
    for (const own of replicaPort ? [port, replicaPort] : [port]) {
      const portKind = own === port ? 'main' : 'replica';
      const server = await MemoryServer.start({ view, settings, portKind });
      Object.defineProperty(server.redis.context.coordinator, 'isLeader', { value: id === '1' });
      ports.set(own, { server, client: await server.connect() });
    }
  }
}

async function ask(port: number, line: string): Promise<unknown> {
  const reply = await (ports.get(port)?.client as RespClient).command(...line.split(' '));
  return reply.type === 'error' ? reply.line : plainReply(reply);
}

/** The role in INFO, and the ports of the master or the replicas. */
async function infoAt(port: number, section = 'replication') {
  const text = String(await ask(port, `INFO ${section}`));
  const named = text.matchAll(/^(?:master_port:|slave\d+:.*,port=)(\d+)/gm);
  return {
    role: /^role:(\w+)/m.exec(text)?.[1],
    runId: /^run_id:(\w+)/m.exec(text)?.[1],
    named: Array.from(named, ([, digits]) => Number(digits)),
  };
}

/** Nchan visits every address that it learns, and skips one whose run id it knows. */
async function mastersOfNchan(seeds: readonly number[]): Promise<number[]> {
  const found = new Set(seeds);
  const runIds = new Set();
  const masters = [] as number[];
  for (const port of found) {
    const { role, runId, named } = await infoAt(port, 'ALL');
    if (runIds.has(runId)) continue;
    runIds.add(runId);
    if (role === 'master') masters.push(port);
    for (const other of named) found.add(other);
  }
  return masters;
}

const three = [9001, 9002, 9003];

describe.each([
  ['one node', [0], 'proxy'],
  ['three nodes', three, 'proxy'],
  ['three nodes, one without a replica port', [9001, 9002, 0], 'proxy'],
  ['three nodes in mode redirect', three, 'redirect'],
] as const)('%s', (_, replicaPorts, mode) => {
  it('INFO, ROLE and HELLO agree, and each named address has the opposite role', async () => {
    await start(replicaPorts, { mode });
    for (const port of ports.keys()) {
      const { role, named } = await infoAt(port);
      const [ofRole, , others] = (await ask(port, 'ROLE')) as [
        string,
        unknown,
        string[][] | number,
      ];
      const inRole = Array.isArray(others) ? others.map(([, one]) => Number(one)) : [others];
      expect([ofRole, inRole]).toEqual([role, named]);
      expect(await ask(port, 'HELLO')).toContain(role === 'master' ? 'master' : 'replica');
      for (const other of named) expect((await infoAt(other)).role).not.toBe(role);
    }
  });

  it('Nchan finds one master from every port', async () => {
    await start(replicaPorts, { mode });
    for (const port of ports.keys()) expect(await mastersOfNchan([port])).toHaveLength(1);
  });
});

it('INFO, SENTINEL and CLUSTER name one leader, which Nchan finds from the replica ports', async () => {
  await start(three);
  expect(await mastersOfNchan(three)).toEqual([7001]);
  const { named } = await infoAt(7001);
  for (const port of ports.keys()) {
    const replicas = (await ask(port, 'SENTINEL REPLICAS m')) as string[][];
    expect(replicas.map((fields) => Number(fields[5]))).toEqual(named);
    expect(await ask(port, 'SENTINEL GET-MASTER-ADDR-BY-NAME m')).toEqual(['host1', '7001']);
    expect(await ask(port, 'CLUSTER NODES')).toMatch(/^\w+ host1:7001@7001 (myself,)?master/);
  }
});

it.each([
  ['Valkey GLIDE', async (port: number) => (await infoAt(port, 'REPLICATION')).role],
  ["Lettuce's MasterReplica", async (port: number) => ((await ask(port, 'ROLE')) as string[])[0]],
])('%s finds one master among any main port and the replica ports', async (_, roleAt) => {
  await start(three);
  for (const port of ports.keys()) {
    await ask(port, 'HELLO 3');
    expect(await roleAt(port)).toBe(three.includes(port) ? 'slave' : 'master');
  }
  expect(await ask(9001, 'GET k')).toBeNull();
});

describe('server.cluster_discovery', () => {
  const disabled = 'ERR This instance has cluster support disabled';

  it.each([[[0]], [three]])('keeps rueidis a plain client (replica ports %j)', async (replicas) => {
    await start(replicas);
    const { context } = (ports.get(7001)?.server as MemoryServer).redis;
    for (const line of ['HELLO 3', 'CLIENT TRACKING ON OPTIN']) await ask(7001, line);
    expect(clusterDetectingClients(context)).toBe(0);
    await ask(7001, 'CLIENT SETINFO LIB-NAME rueidis');
    expect(await ask(7001, 'CLUSTER SHARDS')).toHaveLength(1);
    expect(clusterDetectingClients(context)).toBe(1);

    expect(await ask(7001, 'CONFIG SET kiwi-cluster-discovery no')).toBe('OK');
    for (const name of ['SHARDS', 'SLOTS', 'NODES', 'INFO', 'MYID', 'LINKS', 'REPLICAS x']) {
      expect(await ask(7001, `CLUSTER ${name}`)).toBe(disabled);
    }
    expect(await ask(7001, 'MGET a b')).toEqual([null, null]);
    expect(clusterDetectingClients(context)).toBe(0);
  });

  it('stays off for a cluster that grows, once rueidis has seen it off', async () => {
    await start([0], { clusterDiscovery: false });
    const { parameters } = (ports.get(7001)?.server as MemoryServer).redis.context;
    expect(await ask(7001, 'CLUSTER SLOTS')).toBe(disabled);
    await ask(7001, 'SET k v');
    expect(parameters.has('kiwi-cluster-discovery')).toBe(false);
    await ask(7001, 'CLIENT SETINFO LIB-NAME rueidis');
    expect(await ask(7001, 'CLUSTER SLOTS')).toBe(disabled);
    await ask(7001, 'SET k v');
    expect(parameters.log.copy.list).toEqual([{ name: 'kiwi-cluster-discovery', value: 'no' }]);
  });

  it('does not apply to a port that redirects', async () => {
    await start(three, { mode: 'redirect', clusterDiscovery: false });
    expect(await ask(7002, 'CLUSTER SLOTS')).toHaveLength(1);
    expect(await ask(9002, 'CLUSTER SLOTS')).toBe(disabled);
  });
});
