import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  KiwiCluster,
  runKiwi,
  secretFlag,
  serverProgram,
  startChild,
  waitUntil,
} from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { ExampleProcess } from '../examples/example-process.ts';
import { Connections } from '../shards/connections.ts';
import type { Connection } from '../shards/connections.ts';
import { fieldsOf } from '../soak/workloads/feeds/feed-readers.ts';

const connections = new Connections();
let cluster: KiwiCluster;
let leader: KiwiProcess;
let follower: KiwiProcess;
let kiwi: Connection;

/** Starts `kiwi watch`, and waits until it watches. */
async function watch(address: string, ...args: string[]) {
  const child = startChild(process.execPath, [serverProgram, 'watch', '-a', address, ...args], {
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  const printed = { out: '', error: '' };
  child.stdout.on('data', (chunk: Buffer) => (printed.out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (printed.error += chunk.toString()));
  const exit = new Promise((resolve) => child.once('close', resolve));
  const feed = await waitUntil(
    () => `it watches: ${printed.error}`,
    () => /through the feed (\S+)\./.exec(printed.error)?.[1] ?? null,
  );
  const lines = async (count: number) => {
    const all = () => printed.out.split('\n').slice(0, -1);
    await waitUntil(
      () => JSON.stringify(printed),
      () => all().length >= count,
    );
    return all();
  };
  return { child, printed, exit, feed, lines };
}

const at = ({ port }: KiwiProcess) => `127.0.0.1:${port}`;

beforeAll(async () => {
  cluster = await KiwiCluster.start(3, [secretFlag]);
  leader = await cluster.leader();
  [follower] = (await cluster.followers()) as [KiwiProcess];
  kiwi = await connections.open(follower.port);
});
afterAll(async () => {
  await connections.closeAll();
  await cluster.destroy();
});

describe('kiwi watch', () => {
  it('creates a feed that ends with it, and that no other watcher depends on', async () => {
    const first = await watch(at(leader), 'a');
    const [second, third] = await Promise.all([watch(at(leader), 'a'), watch(at(leader), 'a')]);
    expect(await kiwi('FEED', 'LIST')).toHaveLength(3);
    first.child.kill('SIGINT');
    expect(await first.exit).toBe(0);
    third.child.stdout.destroy();
    await kiwi('MSET', 'a\x1b', '\xff', 'b', '2');
    expect(await second.lines(1)).toEqual([expect.stringContaining('set "a\\x1b" string "\\xff"')]);
    expect(await third.exit).toBe(0);
    second.child.kill('SIGKILL');
    expect(await kiwi('FEED', 'LIST')).toEqual([second.feed]);
    expect(fieldsOf((await kiwi('FEED', 'INFO', second.feed)) as unknown[])['ttl']).toBe(60);
  });

  it('takes a feed that fits its user and database, and ends at a gap', async () => {
    const other = await connections.open(follower.port);
    await other.pipeline(
      ['SELECT', '2'],
      ['FEED', 'CREATE', 'forbidden'],
      ['FEED', 'CREATE', 'incomplete', 'PREFIX', 'app:a', 'EVENTS', 'set'],
      ['FEED', 'CREATE', 'fitting', 'PREFIX', 'app:', 'MAXBYTES', '1kb'],
      'ACL SETUSER ann on >pw %R~app:* +select +xread +feed|list +feed|info'.split(' '),
    );
    const address = `redis://ann:pw@${at(leader)}/2`;
    const [watcher, refused] = await Promise.all([
      watch(address, 'app:a'),
      runKiwi('watch', '-a', address, 'other:'),
    ]);
    expect(refused).toEqual({ code: 1, output: expect.stringMatching(/none was created: NOPERM/) });
    expect(watcher.feed).toBe('fitting');
    await other.pipeline(['SET', 'app:b', '1'], ['SET', 'app:a', '1']);
    expect(await watcher.lines(1)).toEqual([expect.stringContaining('set "app:a"')]);
    await other('SET', 'app:a', 'x'.repeat(2000));
    expect(await watcher.exit).toBe(1);
    expect(watcher.printed.error).toMatch(/Changes after \d+-\d+ may be missing.*TRIMMED/);
  });
});

it('kiwi watch and the local copy stay right when their node, the leader, is killed', async () => {
  const expected = new Map(Array.from({ length: 1500 }, (_, i) => [`config:${i}`, 'old']));
  await kiwi('MSET', ...[...expected].flat());
  const watcher = await watch(at(leader), 'config:', '--json');
  const example = new ExampleProcess('local-copy/app.mjs', leader.port);
  const changes: string[] = [];
  const changeUntil = async (isDone: () => boolean) => {
    await waitUntil('the changes are done', async () => {
      const key = `config:${(changes.length * 7) % 1500}`;
      // A long value is not in its record.
      const value = changes.length % 9 === 1 ? 'x'.repeat(5000) : `${changes.length}`;
      const isDeleted = changes.length % 3 === 0 && expected.delete(key);
      if (!isDeleted) expected.set(key, value);
      const reply = await (isDeleted ? kiwi('DEL', key) : kiwi('SET', key, value));
      changes.push(
        reply === 1 || reply === 'OK' ? `${isDeleted ? 'del' : 'set'} ${key}` : 'failed',
      );
      return isDone();
    });
  };
  const copy = () => JSON.parse(example.output.match(/^\{.*\}$/gm)?.at(-1) ?? 'null') as unknown;

  await changeUntil(() => copy() !== null);
  await leader.kill();
  const count = changes.length + 5;
  await changeUntil(() => changes.length >= count);
  const printed = (await watcher.lines(count)).map(
    (line) => JSON.parse(line) as Record<string, string>,
  );
  expect(printed.map(({ op, key }) => `${op} ${key}`)).toEqual(changes);

  await leader.start();
  await kiwi('SET', 'config:end', 'end');
  await example.printed(/("config:end").*\}\n/);
  expect(copy()).toEqual({ ...Object.fromEntries(expected), 'config:end': 'end' });
  await kiwi.pipeline(['FLUSHDB'], ['SET', 'config:new', 'new']);
  await example.printed(/^(\{"config:new":"new"\})\n/m);
});
