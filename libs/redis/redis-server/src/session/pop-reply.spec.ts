import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';

let server: MemoryServer;
let other: RespClient;
let worker: Socket;

beforeEach(async () => {
  server = await MemoryServer.start();
  other = await server.connect();
  worker = connect({ port: server.port }).on('error', () => undefined);
  await until(() => server.redis.context.sessions.size === 2);
});

afterEach(async () => {
  worker.destroy();
  await other.close();
  await server.stop();
});

/** The worker closes its connection while the node is busy with the entry that changes a key. */
function leaveDuringApply(leave: () => void): void {
  server.redis.context.keyspace.addKeyObserver({ keyChanged: () => void leave() });
}

const nextJob = async () => plainReply(await other.command('BRPOP', 'q', '2'));

describe.each([
  ['closes', () => worker.destroy()],
  ['resets', () => worker.destroyed || worker.resetAndDestroy()],
])('a job whose worker %s its connection while the node is busy', (_name, leave) => {
  it('goes back to its list if the worker has waited for it', async () => {
    worker.write('BRPOP q 0\r\n');
    await until(() => server.redis.context.coordinator.stateMachine.waiters.size === 1);
    leaveDuringApply(leave);
    await other.command('RPUSH', 'q', 'job');
    expect(await nextJob()).toEqual(['q', 'job']);
  });

  it('goes back to its list if the worker has found it at once', async () => {
    await other.command('RPUSH', 'q', 'job');
    leaveDuringApply(leave);
    worker.write('BRPOP q 0\r\n');
    await until(() => server.redis.context.sessions.size === 1);
    expect(await nextJob()).toEqual(['q', 'job']);
  });
});

it('a job whose worker leaves right after the reply does not go back', async () => {
  await other.command('RPUSH', 'q', 'first', 'second');
  worker.once('data', () => worker.destroy()).write('BLPOP q 0\r\n');
  await until(() => server.redis.context.sessions.size === 1);
  await other.command('RPUSH', 'q', 'third');
  expect(plainReply(await other.command('LRANGE', 'q', '0', '-1'))).toEqual(['second', 'third']);
});
