import { isDeepStrictEqual } from 'node:util';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { ask, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

/** Returns a function that gives the numbers of a node's INFO by name. */
export async function figuresOf(node: KiwiProcess): Promise<(name: string) => number> {
  const info = String(await ask(node, 'INFO'));
  return (name) => {
    const found = new RegExp(`^${name}:(\\d+)`, 'm').exec(info);
    if (found === null) throw new Error(`INFO has no ${name}`);
    return Number(found[1]);
  };
}

/** Throws unless all nodes have the same data, and their own comparisons have found nothing. */
export async function expectEqualData(nodes: readonly KiwiProcess[]): Promise<void> {
  const alarm = /.*(member_differs|digest_failed).*/.exec(nodes.map(({ output }) => output).join());
  if (alarm !== null) throw new Error(`the members differ: ${alarm[0]}`);
  let former: unknown[] = [];
  // A key may expire or be evicted between two digests. Then the next ones are not the same again.
  for (let attempt = 0; attempt < 10; attempt++) {
    const digests = await Promise.all(nodes.map((node) => ask(node, 'DEBUG', 'DIGEST')));
    if (digests.every((digest) => typeof digest === 'string' && digest === digests[0])) return;
    if (isDeepStrictEqual(digests, former)) break;
    former = digests;
  }
  throw new Error(`the members differ: their digests are ${JSON.stringify(former)}`);
}

/** Deletes every second key in the order of size, and so at least half of the data. */
export function deleteHalf(node: KiwiProcess): Promise<{ deleted: number; keptBytes: number }> {
  return withClient(node, async (client) => {
    let deleted = 0;
    let keptBytes = 0;
    for (let db = 0; db < 16; db++) {
      await answer(client, 'SELECT', `${db}`);
      let cursor = '0';
      do {
        let keys: string[];
        [cursor, keys] = await answer<[string, string[]]>(client, 'SCAN', cursor, 'COUNT', '2000');
        if (keys.length === 0) continue;
        const sizes = await client.pipeline(keys.map((key) => ['MEMORY', 'USAGE', key]));
        const sorted = sizes
          .map((size, i) => ({ key: keys[i] as string, bytes: Number(plainReply(size)) }))
          .sort((a, b) => b.bytes - a.bytes);
        for (const [i, { bytes }] of sorted.entries()) keptBytes += i % 2 === 0 ? 0 : bytes;
        const half = sorted.flatMap(({ key }, i) => (i % 2 === 0 ? key : []));
        deleted += await answer<number>(client, 'DEL', ...half);
      } while (cursor !== '0');
    }
    return { deleted, keptBytes };
  });
}

/** Sends a command that even a full node must not refuse. */
async function answer<T>(client: RespClient, ...command: readonly string[]): Promise<T> {
  const reply = await client.command(...command);
  if (reply.type === 'error') throw new Error(`${command[0]} was refused: ${reply.line}`);
  return plainReply(reply) as T;
}
