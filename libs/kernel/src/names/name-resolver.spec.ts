import { beforeEach, describe, expect, it } from '@jest/globals';
import { ManualClock } from '../testing/manual-clock.ts';
import { pause } from '../world/clock.ts';
import { NameResolver } from './name-resolver.ts';
import { pinnedHost } from './pinned-host.ts';

let clock: ManualClock;
let resolver: NameResolver;
let asked: string[];
let changes: string[];
/** How long the service takes, and its address or the code of its error. */
let reply: [delayMs: number, result: string];

beforeEach(() => {
  clock = new ManualClock();
  asked = [];
  changes = [];
  reply = [1, '10.0.0.1'];
  const addresses = async (name: string) => {
    const [delayMs, result] = reply;
    asked.push(name);
    await pause(clock, delayMs);
    if (result.startsWith('E')) throw Object.assign(new Error(result), { code: result });
    return [result];
  };
  resolver = new NameResolver({ addresses, targets: () => Promise.resolve([]) }, clock);
  resolver.onChange((name, trouble) => changes.push(trouble?.description ?? `${name} is well`));
});

/** What a dial that waits for this long gets. */
async function dial(waitMs: number, host = 'db'): Promise<string> {
  let result = 'nothing';
  resolver.addresses(host).then(
    (addresses) => (result = addresses.join()),
    (error: Error) => (result = error.message),
  );
  await clock.advance(waitMs);
  return result;
}

describe('a resolver', () => {
  it('looks up neither an address nor a pinned host', async () => {
    expect(await dial(1, '::1')).toBe('::1');
    expect(await dial(1, pinnedHost('db', '10.0.0.7'))).toBe('10.0.0.7');
    expect(asked).toEqual([]);
  });

  it('follows a name to its new address at once', async () => {
    await dial(1);
    reply = [1, '10.0.0.2'];
    expect(await dial(1)).toBe('10.0.0.2');
    expect(changes).toEqual([]);
  });

  it('lets one look-up serve all dials, also those that come after the others gave up', async () => {
    reply = [5_000, '10.0.0.1'];
    for (let i = 0; i < 4; i++) expect(await dial(1_000)).toBe('nothing');
    await clock.advance(1_500);
    expect(await dial(1)).toBe('10.0.0.1');
    expect(asked).toEqual(['db']);
  });

  it('gives the last address until a slow look-up brings a new one', async () => {
    await dial(1);
    reply = [5_000, '10.0.0.2'];
    expect(await dial(100)).toBe('10.0.0.1');
    await clock.advance(10_000);
    expect(await dial(100)).toBe('10.0.0.2');
  });

  it('keeps the last address while the service is down, but not when the name is gone', async () => {
    await dial(1);
    reply = [1, 'EAI_AGAIN'];
    expect(await dial(1)).toBe('10.0.0.1');
    reply = [1, 'ENOTFOUND'];
    expect(await dial(1)).toBe('the look-up of db failed with ENOTFOUND');
  });

  it('reports each change of a name once', async () => {
    reply = [10_000, 'EAI_AGAIN'];
    for (let i = 0; i < 3; i++) await dial(10_000);
    expect(resolver.troubles).toMatchObject([{ name: 'db', state: 'failed' }]);
    reply = [1, '10.0.0.1'];
    await dial(1);
    expect(resolver.troubles).toEqual([]);
    expect(changes).toEqual([
      'the look-up of db takes more than 1.0 s',
      'the look-up of db failed after 10.0 s with EAI_AGAIN',
      'db is well',
    ]);
  });

  it('does not list a name that nobody needs, such as that of a removed member', async () => {
    reply = [1, 'ENOTFOUND'];
    await dial(61_000);
    expect(resolver.troubles).toEqual([]);
  });
});
