import { describe, expect, it } from '@jest/globals';
import { pause } from '@kiwi/kernel';
import { NameResolver } from '@kiwi/kernel/names';
import { ManualClock } from '@kiwi/kernel/testing';
import { discover } from './discover.ts';

const hosts: Record<string, string[]> = {
  one: ['10.0.0.1'],
  both: ['10.0.0.2', 'fd00::2'],
  all: ['10.0.0.1', '10.0.0.2', 'fd00::3'],
  huge: Array.from({ length: 200 }, (_, i) => `10.0.1.${i}`),
};
const services = {
  '_kiwi._tcp.example': [
    { host: 'dead', port: 3 },
    { host: 'one', port: 1 },
  ],
};

/** Unknown names fail after ten seconds, and the others take `delayMs`. */
async function discovered(seeds: string[], delayMs = 1) {
  const clock = new ManualClock();
  const from =
    <T>(records: Record<string, T>) =>
    async (name: string) => {
      const answer = records[name];
      await pause(clock, answer === undefined ? 10_000 : delayMs);
      if (answer === undefined) throw new Error('no answer');
      return answer;
    };
  const names = new NameResolver({ addresses: from(hosts), targets: from(services) }, clock);
  const startMs = clock.now();
  const result = discover(seeds, { network: { names }, clock }).then((addresses) => ({
    addresses,
    seconds: Math.round((clock.now() - startMs) / 1000),
  }));
  await clock.advance(60_000);
  return result;
}

describe('discovery', () => {
  it('leaves an address and the name of one machine as they are', async () => {
    const seeds = ['10.0.0.9:1', '[::1]:1', 'one:1', 'both:1'];
    expect((await discovered([...seeds, 'one:1'])).addresses).toEqual(seeds);
  });

  it('finds each machine behind a name, and keeps the name for TLS', async () => {
    const { addresses } = await discovered(['all:1']);
    expect(addresses).toEqual(['all/10.0.0.1:1', 'all/10.0.0.2:1', '[all/fd00::3]:1']);
  });

  it.each([[['dead:3', 'one:1']], [['_kiwi._tcp.example']]])(
    'does not wait for a dead name among %j, and puts it last',
    async (seeds) => {
      expect(await discovered(seeds)).toEqual({ addresses: ['one:1', 'dead:3'], seconds: 0 });
    },
  );

  it('waits for a resolver that is slow for all names', async () => {
    expect(await discovered(['one:1'], 5_000)).toEqual({ addresses: ['one:1'], seconds: 5 });
  });

  it('finds nobody without seeds, or through an SRV name that fails', async () => {
    expect((await discovered([])).addresses).toEqual([]);
    expect((await discovered(['_kiwi._tcp.nowhere'])).addresses).toEqual([]);
  });

  it('limits what one name can bring', async () => {
    expect((await discovered(['huge:1'])).addresses).toHaveLength(64);
  });
});
