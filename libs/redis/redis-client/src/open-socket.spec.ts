import dns from 'node:dns';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, it, jest } from '@jest/globals';
import { openSocket } from './connect.ts';

it('says why it cannot connect, also to a name with several addresses', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  const addresses = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
  const lookup = (_name: string, _options: unknown, done: (...found: unknown[]) => void) =>
    done(null, addresses);
  jest.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  for (const host of ['127.0.0.1', 'redis.test']) {
    const opened = openSocket({ host, port, tls: null });
    await expect(opened).rejects.toThrow('connect ECONNREFUSED');
  }
  jest.restoreAllMocks();
});
