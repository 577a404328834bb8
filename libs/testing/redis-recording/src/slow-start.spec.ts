import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { OracleServer } from './oracle-server.ts';

const itWithRedis = needs(it, 'redis-server-7.2');

itWithRedis('a server counts as started once it has loaded its file', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'kiwi-oracle-'));
  const slowly = { 'key-load-delay': '1000', 'loading-process-events-interval-bytes': '1024' };
  const startAndRun = async (commands: string[][]) => {
    const server = await OracleServer.start({ dir, 'enable-debug-command': 'yes', ...slowly });
    const client = await RespClient.connect({ port: server.port });
    const replies = await client.pipeline(commands);
    await client.close();
    await server.stop();
    return replies.map((reply) => plainReply(reply));
  };
  try {
    await startAndRun([['DEBUG', 'POPULATE', '500'], ['SAVE']]);
    expect(await startAndRun([['DBSIZE']])).toEqual([500]);
  } finally {
    await rm(dir, { recursive: true });
  }
});
