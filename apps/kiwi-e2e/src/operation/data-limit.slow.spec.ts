import { expect, it } from '@jest/globals';
import { sealPayload } from '@kiwi/rdb/testing';
import { ask, KiwiCluster, withClient } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { callsOf } from '../bounded-memory/calls.ts';
import { send } from '../bounded-memory/small-node.ts';
import { shapes } from '../bounded-memory/values.ts';

needs(it, 'prlimit').each([200, 16_000])(
  'a node under `ulimit -d` refuses values of %d bytes in time, and starts again',
  async (valueBytes) => {
    const cluster = await KiwiCluster.prepared(1);
    const node = cluster.node(0);
    const start = (): Promise<void> => {
      node.launch([], { dataMebibytes: 400 });
      return node.ready();
    };
    const value = 'x'.repeat(valueBytes);
    const length = 160_000 / valueBytes;
    let keys = 0;
    try {
      await start();
      const refusal = await withClient(node, async (client) => {
        for (; ; keys += length) {
          const pairs = Array.from({ length }, (_, i) => [`k${keys + i}`, value]);
          const reply = await client.command('MSET', ...pairs.flat());
          if (reply.type === 'error') return reply.line;
        }
      }).catch(() => node.output);
      expect(refusal).toMatch(/^OOM/);
      expect(keys * valueBytes).toBeGreaterThan(20_000_000);
      await node.kill();
      await start();
      expect(await ask(node, 'DBSIZE')).toBe(keys);
    } finally {
      await cluster.destroy();
    }
  },
);

needs(it, 'prlimit')(
  'a node under `ulimit -d` refuses a compressed string before it unpacks it',
  async () => {
    const cluster = await KiwiCluster.prepared(1);
    const node = cluster.node(0);
    const restore = (bytes: number) =>
      send(node, 0, callsOf(`RESTORE k 0 DUMP:${bytes}`, shapes.lump));
    try {
      node.launch([], { dataMebibytes: 400 });
      await node.ready();
      expect(await restore(400e6)).toMatch(/^-OOM/);
      // The same string as the text of a document, as a node of a stream, and as a library.
      const compressed = callsOf('ECHO DUMP:400000000', shapes.lump)[0]?.[1]?.slice(1, -10);
      const around = (head: string) =>
        sealPayload(Buffer.from(`${head}${compressed}\0`, 'latin1'), 10);
      const json = around('\x07\x81\x45\xe2\x52\x38\xdf\x91\x2c\x03\x05');
      for (const command of [
        ['RESTORE', 'k', '0', json],
        ['EVAL', 'return redis.pcall("RESTORE", "k", 0, ARGV[1])', '0', json],
        ['RESTORE', 'k', '0', around(`\x0f\x01\x10${'\0'.repeat(16)}`)],
        ['FUNCTION', 'RESTORE', around('\xf5')],
      ]) {
        expect(`${command[0]} ${await send(node, 0, [command])}`).toMatch(/^\w+ -OOM/);
      }
      expect(await restore(4e6)).toMatch(/^\+OK/);
    } finally {
      await cluster.destroy();
    }
  },
);
