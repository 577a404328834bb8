import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { GrpcTransport } from './grpc-transport.ts';
import { certificateFor } from './testing/certificate.ts';
import { appendOf, LocalTransports, patientTiming, until } from './testing/local-transports.ts';

const transports = new LocalTransports({ timing: patientTiming });
afterEach(() => transports.stopAll());

function newTls() {
  const pem = certificateFor('IP:127.0.0.1');
  return { key: pem, cert: pem, ca: pem };
}

needs(describe, 'openssl')('A transport with the option tls', () => {
  it('carries an entry of the size that it states', async () => {
    const options = { tls: newTls(), limits: { messageBytesMax: 200_000 } };
    const [a, b] = await transports.startConnected(['a', 'b'], options);
    expect(a?.transport.messageBytesMax).toBe(200_000);
    a?.transport.send('b', appendOf(1, new Uint8Array(200_000)));
    await until(() => b?.handler.messages.length === 1, 'the entry');
  });

  it.each(['no', 'a foreign'])('refuses a peer with %s certificate', async (which) => {
    const tls = newTls();
    const a = await transports.start('a', { tls });
    const b = await transports.start(
      'b',
      which === 'no' ? {} : { tls: { ...newTls(), ca: tls.ca } },
    );
    b.transport.setPeers([a]);
    await until(() => b.handler.unreachable.includes('a'), 'the refusal');
    expect(a.transport.announcedAddressOf('b')).toBeNull();
  });

  it('stops although a handshake is open', async () => {
    const a = await transports.start('a', { tls: newTls() });
    const socket = connect(a.port, '127.0.0.1').on('error', () => undefined);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    await once(socket, 'connect');
    await a.transport.stop();
    await closed;
  });
});

it.each([
  [{ key: 'a.key', cert: 'a.crt' }, 'tls needs key, cert and ca'],
  [{ key: 'a.key', cert: 'a.crt', ca: 'ca.crt' }, 'tls needs the contents'],
])('A transport refuses the certificate %j', (tls, text) => {
  expect(() => new GrpcTransport({ id: 'a', address: '', tls })).toThrow(text);
});
