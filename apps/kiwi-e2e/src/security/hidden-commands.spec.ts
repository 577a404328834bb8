import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, runProgram } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const withRedisCli = needs(it, 'redis-cli');

/**
 * A web page or a service may make another program connect to a node, and control part of what it
 * sends.
 */
describe('commands inside another protocol', () => {
  let cluster: KiwiCluster;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(1);
  });
  afterAll(() => cluster.destroy());

  /** Resolves with the reply when the node closes the connection. */
  function send(bytes: Buffer): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = connect({ port: cluster.node(0).port, host: '127.0.0.1' });
      let received = '';
      socket.on('data', (chunk) => (received += chunk.toString('latin1')));
      socket.on('error', () => undefined);
      socket.on('close', () => resolve(received));
      socket.setTimeout(120_000, () =>
        socket.destroy(reject(new Error('still open')) as undefined),
      );
      socket.write(bytes);
    });
  }

  const command = '\r\nSET hidden 1\r\n';
  const length = Buffer.from([0x16, 0x03, 0x01, 0x01, 0x00]);

  withRedisCli.each([
    ['the body of a POST', Buffer.from(`POST / HTTP/1.1\r\nHost: a\r\n\r\n${command}`)],
    ['the body of a PROPFIND', Buffer.from(`PROPFIND / HTTP/1.1\r\nHost: a\r\n\r\n${command}`)],
    ['a request of an unknown form', Buffer.from(`FETCH a HTTP/1.1\r\nHost: a\r\n${command}`)],
    ['a POST without a version', Buffer.from(`POST a${command}`)],
    ['a TLS greeting', Buffer.concat([length, Buffer.from(`\x01${command}`)])],
    ['binary data', Buffer.from(`\x01\x00${command}`)],
  ])('in %s never run', async (_name, bytes) => {
    await send(bytes);
    const port = String(cluster.node(0).port);
    const { output } = await runProgram('redis-cli', ['-p', port, 'EXISTS', 'hidden']);
    expect(output).toBe('0\n');
  });
});
