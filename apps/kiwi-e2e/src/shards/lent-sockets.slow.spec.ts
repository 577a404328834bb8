import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import { needsThat } from '@kiwi/test-needs';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';

const onLinux = needsThat(describe, process.platform === 'linux', 'Linux');
const connections = new Connections();
let cluster: KiwiCluster;
let first: Connection;
/** The first busy client stays in process 0, and this one goes to process 1. */
let second: Connection;
let borrowerPid: number;

async function start(...flags: readonly string[]): Promise<void> {
  cluster = await KiwiCluster.start(1, ['--shards=2', ...flags]);
  const { port } = cluster.node(0);
  const info = String(await ask({ port: port + 1 }, 'INFO', 'server'));
  borrowerPid = Number(/process_id:(\d+)/.exec(info)?.[1]);
  first = await connections.open(port);
  second = await connections.open(port);
  await keepBusy(first);
}

afterEach(async () => {
  await connections.closeAll();
  await cluster.destroy();
});

async function keepBusy(client: Connection): Promise<void> {
  for (let i = 0; i < 100; i++) expect(await client('EXISTS', 'none')).toBe(0);
}

/** How many connections to the first port the process of shard 1 has open, as Linux tells. */
function borrowedCount(): number {
  const port = cluster.node(0).port.toString(16).toUpperCase().padStart(4, '0');
  const sockets = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local]) => local?.endsWith(`:${port}`))
    .map((fields) => `socket:[${fields[9]}]`);
  const folder = `/proc/${borrowerPid}/fd`;
  return readdirSync(folder).filter((fd) => sockets.includes(targetOf(`${folder}/${fd}`))).length;
}

function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    // The process has closed the descriptor meanwhile.
    return '';
  }
}

async function lend(): Promise<void> {
  await keepBusy(second);
  expect(borrowedCount()).toBe(1);
}

onLinux('a busy client of the first port', () => {
  it('is served by another process, and keeps its state and the process of its port', async () => {
    await start();
    const key = keyOfShard(1, 2, 'key');
    await second.pipeline(['HELLO', '3', 'SETNAME', 'busy'], ['SELECT', '2']);
    const id = await second('CLIENT', 'ID');
    await lend();
    expect(await second.pipeline(['HSET', key, 'f', 'v'], ['HGETALL', key])).toEqual([
      1,
      new Map([['f', 'v']]),
    ]);
    const lines = String(await first('CLIENT', 'LIST')).split('\n');
    expect(lines.filter((line) => line.includes('name=busy'))).toHaveLength(1);
    expect(await second('CLIENT', 'ID')).toBe(id);
    expect(JSON.stringify(await second('INFO', 'server'))).toContain(
      `tcp_port:${cluster.node(0).port}`,
    );
    await waitUntil('the borrower has closed its descriptor', () => borrowedCount() === 0);
    expect(await first.pipeline(['SELECT', '2'], ['HGET', key, 'f'])).toEqual(['OK', 'v']);
  });

  it('gets every reply in order while its socket leaves and returns within pipelines', async () => {
    await start();
    // A socket does not move within a run of equal commands.
    const pair = [
      ['INCR', keyOfShard(0, 2, 'key')],
      ['INCRBY', keyOfShard(1, 2, 'key'), '1'],
    ];
    let count = 0;
    let loans = 0;
    for (const length of [40, 80, 160, 320, 640, 1_280, 2_560, 2_560]) {
      const numbers = Array.from({ length }, () => ++count);
      const replies = await second.pipeline(['ECHO', 'back'], ...numbers.flatMap(() => pair));
      expect(replies).toEqual(['back', ...numbers.flatMap((n) => [n, n])]);
      loans += borrowedCount();
    }
    expect(loans).toBeGreaterThan(2);
  });

  it('is refused each key that its user may not use, also in a run of equal commands', async () => {
    await start();
    const tag = `{${keyOfShard(0, 2, 'key')}}`;
    await first('ACL', 'SETUSER', 'u', 'on', 'nopass', '+@all', '~none', `~${tag}own*`);
    expect(await second('AUTH', 'u', 'any')).toBe('OK');
    await lend();
    const writes = ['own1', 'own2', 'foreign', 'own3'].map((name) => ['INCR', tag + name]);
    const refusal = { line: expect.stringMatching(/^NOPERM/) };
    expect(await second.pipeline(...writes)).toEqual([1, 1, refusal, 1]);
    expect(JSON.stringify(await first('ACL', 'LOG'))).toContain(`${tag}foreign`);
  });

  it('loses a right as soon as its user does', async () => {
    await start();
    await first('ACL', 'SETUSER', 'u', 'on', 'nopass', '+@all', '~*');
    expect(await second('AUTH', 'u', 'any')).toBe('OK');
    await lend();
    await first('ACL', 'SETUSER', 'u', '-exists');
    expect(await second('EXISTS', 'none')).toEqual({ line: expect.stringMatching(/^NOPERM/) });
  });

  it('is disconnected by CLIENT KILL', async () => {
    await start();
    const id = String(await second('CLIENT', 'ID'));
    await lend();
    expect(await first('CLIENT', 'KILL', 'ID', id)).toBe(1);
    await second.client.closed;
  });

  it('is disconnected if that process dies, and the other clients are not', async () => {
    await start();
    await lend();
    process.kill(borrowerPid, 'SIGKILL');
    await second.client.closed;
    expect(await first('SET', keyOfShard(1, 2, 'key'), 'v')).toBe('OK');
  });

  it('stays where it is if its socket cannot be passed, and the log says so', async () => {
    await start('--io-threads=2');
    await waitUntil('a client of an I/O thread is busy', async () => {
      await keepBusy(await connections.open(cluster.node(0).port));
      return cluster.node(0).output.includes('sockets_not_lent');
    });
  });
});
