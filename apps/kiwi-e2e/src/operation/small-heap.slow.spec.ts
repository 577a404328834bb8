import { afterEach, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, runKiwi } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

/** Shorter strings take no heap. */
const longString = 'x'.repeat(17_000);

describe('a server with default settings and a small heap', () => {
  let cluster: KiwiCluster;
  let node: KiwiProcess;
  let client: RespClient;
  afterEach(async () => {
    await client.close();
    await cluster.destroy();
  });

  async function launch(heapMebibytes = 110): Promise<void> {
    node.launch([], { heapMebibytes });
    await node.ready();
    client = await RespClient.connect({ port: node.port });
  }

  async function ask(...command: string[]): Promise<unknown> {
    const reply = await client.command(...command);
    return reply.type === 'error' ? reply.line : plainReply(reply);
  }

  /** Writes until there is no room. Returns the number of accepted writes. */
  async function fill(commandOf: (i: number) => string[]): Promise<number> {
    for (let i = 0; i < 1_000_000; i += 100) {
      const commands = Array.from({ length: 100 }, (_, j) => commandOf(i + j));
      const refused = (await client.pipeline(commands)).find(({ type }) => type === 'error');
      if (refused === undefined) continue;
      expect(refused).toMatchObject({ line: expect.stringMatching(/^OOM command not allowed/) });
      return i;
    }
    throw new Error('never full');
  }

  it.each([
    ['strings', (i: number) => ['SET', `key:${i}`, longString]],
    ['fields', (i: number) => ['HSET', `hash:${i % 3}`, `field:${i}`, 'x'.repeat(2000)]],
  ])(
    'rejects %s that would make V8 kill it, and starts again with its data',
    async (_what, commandOf) => {
      cluster = await KiwiCluster.prepared(1);
      node = cluster.node(0);
      await launch();
      const { pid } = node;
      expect(await fill(commandOf)).toBeGreaterThan(1200);
      const size = Number(await ask('DBSIZE'));
      expect(await ask('EXISTS', commandOf(0)[1] as string)).toBe(1);
      expect(node.pid).toBe(pid);
      const doctor = await runKiwi('doctor', '--json', `--address=127.0.0.1:${node.port}`);
      expect(doctor.output).toContain('memory_nearly_full');
      await client.close();
      await node.kill();

      await launch();
      expect(await ask('DBSIZE')).toBe(size);
      expect(await ask('SET', 'one', 'more')).toMatch(/^OOM/);
      expect(await ask('FLUSHALL')).toBe('OK');
      expect(await ask('SET', 'one', 'more')).toBe('OK');
    },
  );

  it('answers or refuses the long reads of many clients at once', async () => {
    cluster = await KiwiCluster.prepared(1);
    node = cluster.node(0);
    await launch();
    await client.pipeline(Array.from({ length: 30_000 }, (_, i) => ['HSET', 'hash', `f${i}`, 'v']));
    const readers = await Promise.all(
      Array.from({ length: 60 }, () => RespClient.connect({ port: node.port })),
    );
    await Promise.all(
      readers.map(async (reader) => {
        const reply = await reader.command('HGETALL', 'hash');
        expect(reply.type === 'error' ? reply.line : reply.type).toMatch(/^(array|OOM)/);
        await reader.close();
      }),
    );
    expect(await ask('HGETALL', 'hash')).toHaveLength(60_000);
  });

  it('lets a script build texts that exceed the free heap', async () => {
    cluster = await KiwiCluster.prepared(1);
    node = cluster.node(0);
    await launch(80);
    await fill((i) => ['SET', `key:${i}`, longString]);
    for (const text of [
      's',
      'cjson.encode({s})',
      'cmsgpack.pack(s)',
      'struct.pack("s", s)',
      'string.format("<%s>", s)',
    ]) {
      const script = `local s = string.rep("x", 5e7) return #${text}`;
      expect(await ask('EVAL_RO', script, '0')).toBeGreaterThanOrEqual(5e7);
    }
  });

  it('gives advice when the data needs a larger heap', async () => {
    cluster = await KiwiCluster.prepared(1);
    node = cluster.node(0);
    await launch(170);
    const count = await fill((i) => ['SET', `key:${i}`, longString]);
    expect(count * longString.length).toBeGreaterThan(85 * 2 ** 20);
    await node.kill();
    node.launch([], { heapMebibytes: 90 });
    expect(await node.exited()).toBe(1);
    expect(node.output).toMatch(/the data do not fit .* NODE_OPTIONS=--max-old-space-size=180/);
  });
});
