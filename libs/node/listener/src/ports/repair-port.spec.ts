import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realClock } from '@kiwi/kernel';
import type { Network } from '../network/network.ts';
import { realNetwork } from '../network/real-network.ts';
import { withRepairPort } from './repair-port.ts';

it('a node is alive but not ready during a repair, and frees its port afterwards', async () => {
  let port = 0;
  const network: Network = {
    ...realNetwork,
    async listen(place, accept) {
      const opened = await realNetwork.listen({ ...place, port }, accept);
      ({ port } = opened);
      return opened;
    },
  };
  const during = <T>(repair: () => Promise<T>) =>
    withRepairPort(parseConfig({ env: {}, argv: [] }), { network, clock: realClock }, repair);
  const statusOf = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).status;

  await expect(during(() => Promise.reject(new Error('no donor')))).rejects.toThrow('no donor');
  await expect(statusOf('/healthz')).rejects.toThrow();
  await during(async () => {
    expect([await statusOf('/healthz?x'), await statusOf('/readyz')]).toEqual([200, 503]);
    expect(await text(connect(port, '127.0.0.1').end('GET /healthz\r\n'))).toBe('');
  });
  await expect(statusOf('/healthz')).rejects.toThrow();
});
