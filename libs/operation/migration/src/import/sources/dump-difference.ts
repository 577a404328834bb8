import { createHash, hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { formatStreamId } from '@kiwi/datatypes';
import { typeOf, visitContent } from '@kiwi/keyspace';
import type { ContentCursor, ContentVisitor, Keyspace, ReadonlyValue } from '@kiwi/keyspace';
import { decodeValue, RdbParser, readRdbInBatches } from '@kiwi/rdb';
import { nameOf } from '../import-summary.ts';
import type { CommandReplay } from './command-replay.ts';

/** Before Redis 7, the append-only file computed a relative deadline again, a moment later. */
const deadlineSlackMs = 100;

/** The result of an append-only file. */
export type ReplayedData = Pick<CommandReplay, 'keyspace' | 'functions'>;

/** Says how a dump differs from these data, or returns null. Expired keys do not count. */
export async function differenceOf(
  dump: string,
  { keyspace, functions }: ReplayedData,
): Promise<string | null> {
  const nowMs = Date.now();
  const libraries = new Set(functions.values());
  let keys = 0;
  let digest = new ValueDigest();
  const parser = new RdbParser({ splitsValues: true });
  for await (const records of readRdbInBatches(createReadStream(dump), parser)) {
    keyspace.settle();
    for (const record of records) {
      if (record.kind === 'function' && !libraries.delete(record.source))
        return 'has other functions';
      if (record.kind !== 'key' || (record.deadlineMs ?? Infinity) <= nowMs) continue;
      const { key, deadlineMs, piece = 'last' } = record;
      digest.add(decodeValue(record));
      if (piece !== 'last') continue;
      const database = keyspace.databases[record.database];
      const value = database?.peek(key);
      if (value === undefined) return `only it has the key ${nameOf(key)}`;
      const apartMs = Math.abs((deadlineMs ?? 0) - (database?.deadline(key) ?? 0));
      if (apartMs > deadlineSlackMs || digest.end() !== new ValueDigest().add(value).end())
        return `differs in the key ${nameOf(key)}`;
      digest = new ValueDigest();
      keys++;
    }
  }
  if (libraries.size > 0) return 'has fewer functions';
  return keys < livingKeysOf(keyspace, nowMs) ? 'has fewer keys' : null;
}

function livingKeysOf(keyspace: Keyspace, nowMs: number): number {
  let count = 0;
  for (const database of keyspace.databases) {
    for (const key of database.keys()) {
      if ((database.deadline(key) ?? Infinity) > nowMs) count++;
      keyspace.settle();
    }
  }
  return count;
}

/** It is the same for a value and for its pieces, in any encoding. */
class ValueDigest {
  readonly #ordered = createHash('sha1');
  #unordered = 0n;
  #type = '';

  add(value: ReadonlyValue): this {
    this.#type = typeOf(value);
    const collection = typeof value === 'object' ? value : null;
    const visitor: ContentVisitor = {
      element: (text) =>
        void this.#ordered.update(`${text.length}:`).update(String(text), 'latin1'),
      member: (name, other) => {
        const deadlineMs = collection?.type === 'hash' ? collection.deadlineOf(String(name)) : 0;
        this.#addMember(String(name), String(other), deadlineMs);
      },
      // A replay gives consumers other times and counts, so only the position of groups counts.
      detail: () => undefined,
    };
    let cursor: ContentCursor | null = [];
    while (cursor !== null) cursor = visitContent(value, cursor, visitor);
    for (const group of collection?.type === 'stream' ? collection.groups : []) {
      this.#addMember(group.name, formatStreamId(group.lastId), group.pendingCount);
    }
    return this;
  }

  end(): string {
    return `${this.#type} ${this.#ordered.digest('hex')} ${this.#unordered}`;
  }

  #addMember(name: string, text: string, figure = 0): void {
    this.#unordered ^= BigInt(`0x${hash('sha1', `${figure}:${name.length}:${name}${text}`)}`);
  }
}
