import { expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { systemNames } from '@kiwi/kernel/names';
import { discover, PeerHealthMonitor } from './index.ts';

it('works as the README shows', async () => {
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);

  const world = { network: { names: systemNames }, clock: realClock };
  const addresses = await discover(['localhost:7380', '127.0.0.1:7381'], world);

  const thresholds = { suspectedAfterMs: 300, failedAfterMs: 2000 };
  const monitor = new PeerHealthMonitor({ thresholds, now: () => performance.now() });
  monitor.on('transition', ({ peer, from, to, reason }) =>
    log(`${peer}: ${from} > ${to} (${reason})`),
  );
  monitor.setPeers(['2']);
  monitor.contact('2', performance.now(), 0.4); // a reply, with its round trip
  monitor.lost('2', performance.now()); // its connection broke
  monitor.check(); // about once per heartbeat interval

  expect(addresses.sort()).toEqual(['127.0.0.1:7381', 'localhost:7380']);
  expect(lines).toEqual([
    '2: suspected > healthy (contact)',
    '2: healthy > suspected (connection lost)',
  ]);
});
