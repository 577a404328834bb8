import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, sleep, waitUntil } from '@kiwi/test-cluster';
import { needsThat } from '@kiwi/test-needs';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';

const onLinux = needsThat(describe, process.platform === 'linux', 'Linux');
const refusal = { line: expect.stringMatching(/^NOPERM/) };
const connections = new Connections();
let cluster: KiwiCluster;
let operator: Connection;
let borrowerPid: number;
/** Sockets are lent only while many clients are busy. */
let crowd: Promise<unknown>;
let isOver: boolean;

/** A client, with the port of its end of the connection. */
type Client = Connection & { readonly port: number };

async function start(...flags: readonly string[]): Promise<void> {
  cluster = await KiwiCluster.start(1, ['--shards=2', ...flags]);
  const { port } = cluster.node(0);
  const info = String(await ask({ port: port + 1 }, 'INFO', 'server'));
  borrowerPid = Number(/process_id:(\d+)/.exec(info)?.[1]);
  operator = await connections.open(port);
  isOver = false;
  const work = async (): Promise<void> => {
    const client = await connections.open(port);
    for (; !isOver; await sleep(200)) await keepBusy(client);
  };
  // One test ends the process that serves half of them.
  crowd = Promise.allSettled(Array.from({ length: 40 }, work));
}

afterEach(async () => {
  isOver = true;
  await crowd;
  await connections.closeAll();
  await cluster.destroy();
});

/** A socket does not move within a run of equal commands, so two of them alternate. */
async function keepBusy(client: Connection): Promise<void> {
  const reads = Array.from({ length: 70 }, (_, i) => [i % 2 ? 'EXISTS' : 'STRLEN', 'none']);
  expect(await client.pipeline(...reads)).toEqual(reads.map(() => 0));
}

/** Connects clients that begin with these commands, until process 1 has borrowed one of them. */
function lentClient(...first: readonly string[][]): Promise<Client> {
  return waitUntil('a socket is lent', async () => {
    const connection = await connections.open(cluster.node(0).port);
    const port = Number(/ addr=\S+:(\d+)/.exec(String(await connection('CLIENT', 'INFO')))?.[1]);
    const client = Object.assign(connection, { port });
    await client.pipeline(...first);
    await keepBusy(client);
    return isBorrowed(client) && client;
  });
}

/** Whether process 1 has the socket open, as Linux tells. */
function isBorrowed({ port }: Client): boolean {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const sockets = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, , remote]) => remote?.endsWith(suffix))
    .map((fields) => `socket:[${fields[9]}]`);
  const folder = `/proc/${borrowerPid}/fd`;
  return readdirSync(folder).some((fd) => sockets.includes(targetOf(`${folder}/${fd}`)));
}

function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    // The process has closed the descriptor meanwhile.
    return '';
  }
}

onLinux('a busy client of the first port', () => {
  it('is served by another process, and keeps its state and the process of its port', async () => {
    await start();
    const key = keyOfShard(1, 2, 'key');
    const client = await lentClient(['SELECT', '2'], ['HELLO', '3']);
    expect(await client.pipeline(['HSET', key, 'f', 'v'], ['HGETALL', key])).toEqual([
      1,
      new Map([['f', 'v']]),
    ]);
    const lines = String(await operator('CLIENT', 'LIST')).split('\n');
    const own = lines.filter((line) => line.includes(` addr=127.0.0.1:${client.port} `));
    expect(own).toEqual([expect.stringMatching(`^id=${String(await client('CLIENT', 'ID'))} `)]);
    expect(JSON.stringify(await client('INFO', 'server'))).toContain(
      `tcp_port:${cluster.node(0).port}`,
    );
    await waitUntil('the borrower has closed its descriptor', () => !isBorrowed(client));
    expect(await operator.pipeline(['SELECT', '2'], ['HGET', key, 'f'])).toEqual(['OK', 'v']);
  });

  it('gets every reply in order while its socket leaves and returns within pipelines', async () => {
    await start();
    const client = await lentClient();
    const pair = [
      ['INCR', keyOfShard(0, 2, 'key')],
      ['INCRBY', keyOfShard(1, 2, 'key'), '1'],
    ];
    let count = 0;
    let loans = 0;
    for (const length of [80, 160, 320, 640, 1_280, 2_560, 2_560]) {
      const numbers = Array.from({ length }, () => ++count);
      const replies = await client.pipeline(['ECHO', 'back'], ...numbers.flatMap(() => pair));
      expect(replies).toEqual(['back', ...numbers.flatMap((n) => [n, n])]);
      loans += Number(isBorrowed(client));
    }
    expect(loans).toBeGreaterThan(2);
  });

  it('is refused each key that its user may not use, also in a run of equal commands', async () => {
    await start();
    const tag = `{${keyOfShard(0, 2, 'key')}}`;
    await operator('ACL', 'SETUSER', 'u', 'on', 'nopass', '+@all', '~none', `~${tag}own*`);
    const client = await lentClient(['AUTH', 'u', 'any']);
    const writes = ['own1', 'own2', 'foreign', 'own3'].map((name) => ['INCR', tag + name]);
    expect(await client.pipeline(...writes)).toEqual([1, 1, refusal, 1]);
    expect(JSON.stringify(await operator('ACL', 'LOG'))).toContain(`${tag}foreign`);
  });

  it('loses a right as soon as its user does', async () => {
    await start();
    await operator('ACL', 'SETUSER', 'u', 'on', 'nopass', '+@all', '~*');
    const client = await lentClient(['AUTH', 'u', 'any']);
    await operator('ACL', 'SETUSER', 'u', '-exists');
    expect(await client('EXISTS', 'none')).toEqual(refusal);
  });

  it('is disconnected by CLIENT KILL', async () => {
    await start();
    const { port, client } = await lentClient();
    expect(await operator('CLIENT', 'KILL', 'ADDR', `127.0.0.1:${port}`)).toBe(1);
    await client.closed;
  });

  it('is disconnected if that process dies, and the other clients are not', async () => {
    await start();
    const { client } = await lentClient();
    process.kill(borrowerPid, 'SIGKILL');
    await client.closed;
    expect(await operator('SET', keyOfShard(1, 2, 'key'), 'v')).toBe('OK');
  });

  it('stays where it is if its socket cannot be passed, and the log says so', async () => {
    await start('--io-threads=2');
    await waitUntil('a client of an I/O thread is busy', async () => {
      await keepBusy(await connections.open(cluster.node(0).port));
      return cluster.node(0).output.includes('sockets_not_lent');
    });
  });
});
