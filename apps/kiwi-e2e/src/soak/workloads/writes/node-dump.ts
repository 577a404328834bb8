import { createHash } from 'node:crypto';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { PlainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { connectForAll } from '../../../harness/slot-leaders.ts';
import type { ContentReader, KeyValues } from './model/stored-value.ts';
import { hashReader } from './model/types/hash-model.ts';
import { listReader } from './model/types/list-model.ts';
import { setReader } from './model/types/set-model.ts';
import { sortedSetReader } from './model/types/sorted-set-model.ts';
import { streamReader } from './model/types/stream-model.ts';
import { textReader } from './model/types/string-model.ts';

const readers = [textReader, hashReader, listReader, setReader, sortedSetReader, streamReader];

/** @throws Error for a type that is not in the model */
function readerOf(type: string): ContentReader {
  const reader = readers.find((one) => one.type === type);
  if (reader === undefined) throw new Error(`the model knows no values of type ${type}`);
  return reader;
}

/** Small, because values may be large. */
const keysPerPipeline = 200;

/** The content of a database as returned by one node. */
export interface DatabaseDump {
  readonly values: KeyValues;
  /**
   * For each key, a hash of everything that is replicated about it: type, deadlines, encoding,
   * content, and the order in which elements are listed.
   */
  readonly hashes: ReadonlyMap<string, string>;
}

/**
 * Reads a complete database through one node, which answers from its own state. Also reads
 * `expected` keys that SCAN does not list. No client may write in the meantime.
 */
export async function dumpDatabase(
  port: number,
  database: number,
  expected: Iterable<string>,
): Promise<DatabaseDump> {
  const client = await connectForAll(port);
  try {
    await ask(client, [['SELECT', String(database)]]);
    const listed = await scan(client);
    const [size] = await ask(client, [['DBSIZE']]);
    if (size !== listed.size) {
      throw new Error(
        `SCAN on port ${port} lists ${listed.size} keys, DBSIZE says ${String(size)}`,
      );
    }
    return await readKeys(client, [...new Set([...listed, ...expected])]);
  } finally {
    await client.close();
  }
}

async function scan(client: RespClient): Promise<Set<string>> {
  const keys = new Set<string>();
  let cursor = '0';
  do {
    const [page] = await ask(client, [['SCAN', cursor, 'COUNT', '1000']]);
    const [next, found] = page as readonly [string, readonly string[]];
    for (const key of found) keys.add(key);
    cursor = next;
  } while (cursor !== '0');
  return keys;
}

async function readKeys(client: RespClient, keys: readonly string[]): Promise<DatabaseDump> {
  const values: KeyValues = new Map();
  const hashes = new Map<string, string>();
  for (let from = 0; from < keys.length; from += keysPerPipeline) {
    const part = keys.slice(from, from + keysPerPipeline);
    const types = await ask(
      client,
      part.map((key) => ['TYPE', key]),
    );
    const reads = part.flatMap((key, i) => {
      const type = String(types[i]);
      if (type === 'none') return [];
      const reader = readerOf(type);
      const commands = [['PEXPIRETIME', key], ['OBJECT', 'ENCODING', key], ...reader.commands(key)];
      return [{ key, type, reader, commands }];
    });
    const replies = await ask(
      client,
      reads.flatMap(({ commands }) => commands),
    );
    let at = 0;
    for (const { key, type, reader, commands } of reads) {
      const own = replies.slice(at, (at += commands.length));
      const [deadline, , ...contents] = own;
      const content = reader.parse(contents);
      values.set(key, { content, deadline: Number(deadline) < 0 ? null : Number(deadline) });
      const text = JSON.stringify([type, ...own]);
      hashes.set(key, createHash('sha1').update(text).digest('hex'));
    }
  }
  return { values, hashes };
}

async function ask(
  client: RespClient,
  commands: readonly (readonly string[])[],
): Promise<PlainReply[]> {
  const replies = await client.pipeline(commands);
  return replies.map((reply, i) => {
    if (reply.type !== 'error') return plainReply(reply);
    throw new Error(`${(commands[i] ?? []).join(' ').slice(0, 100)} failed: ${reply.line}`);
  });
}

/** The keys whose values differ between two nodes. */
export function differingKeys(one: DatabaseDump, other: DatabaseDump): string[] {
  const keys = new Set([...one.hashes.keys(), ...other.hashes.keys()]);
  return [...keys].filter((key) => one.hashes.get(key) !== other.hashes.get(key));
}
