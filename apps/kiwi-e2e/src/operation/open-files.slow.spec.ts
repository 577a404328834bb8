import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

needs(describe, 'prlimit')('a server with a low limit of open files', () => {
  let cluster: KiwiCluster;
  const silent: Socket[] = [];
  afterEach(async () => {
    for (const socket of silent.splice(0)) socket.destroy();
    await cluster.destroy();
  });

  it('keeps enough of them for itself, however many clients connect', async () => {
    cluster = await KiwiCluster.prepared(1);
    const node = cluster.node(0);
    node.launch([], { openFilesMax: 400 });
    await node.ready();
    expect(node.output).toMatch(/maxclients_lowered.*maxclients=240/);
    const client = await RespClient.connect({ port: node.port });
    const ask = async (...command: string[]) => plainReply(await client.command(...command));

    for (let i = 0; i < 500; i++) silent.push(connect({ port: node.port, host: '127.0.0.1' }));
    let refused = 0;
    for (const socket of silent) {
      socket.on('error', () => undefined).on('data', () => refused++);
    }
    await waitUntil('those beyond the limit are refused', () => refused > 200);

    expect(await ask('SET', 'a', 'x'.repeat(1_000_000))).toBe('OK');
    // SAVE opens new files.
    expect(await ask('SAVE')).toBe('OK');
    expect((await fetch(`http://127.0.0.1:${node.port}/healthz`)).status).toBe(200);
    const oneMore = await RespClient.connect({ port: node.port });
    expect(await oneMore.command('PING').catch(() => null)).toEqual({
      type: 'error',
      line: 'ERR max number of clients reached',
    });
    await oneMore.closed;
    expect(await ask('INFO', 'clients')).toContain('connected_clients:240');
    const stats = String(await ask('INFO', 'stats'));
    expect(Number(/rejected_connections:(\d+)/.exec(stats)?.[1])).toBeGreaterThan(200);
    expect(await ask('CONFIG', 'SET', 'maxclients', '241')).toMatchObject({
      line: expect.stringContaining('try with 240'),
    });
    await client.close();
  });
});
