// What a client sees of a feed.
import { ErrorReply } from '@kiwi/resp-protocol/testing';
import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { textsOf } from '../waiting/waits.ts';

export interface FeedRecord {
  readonly id: string;
  readonly op: string;
  readonly key: string;
  readonly deadline?: string;
  readonly value?: string;
  readonly rest: string;
}

export const mayBeTrimmed = { expected: /^TRIMMED / };

/** The records in any reply. No key or value may be `op`. */
export function recordsOf(call: Call): FeedRecord[] {
  const texts = textsOf(replyOf(call));
  return texts.flatMap((text, first) => {
    if (text !== 'op') return [];
    const record: Record<string, string | undefined> = { id: texts[first - 1] };
    for (let i = first; record['rest'] === undefined && i < texts.length; i += 2)
      record[texts[i] as string] = texts[i + 1];
    return [record as unknown as FeedRecord];
  });
}

/** The floor that the error TRIMMED names. Null for any other outcome. */
export function trimmedAt(call: Call): string | null {
  const reply = replyOf(call);
  return reply instanceof ErrorReply ? (/^TRIMMED (\S+)/.exec(reply.line)?.[1] ?? null) : null;
}

/** An id in the reply to FEED INFO. Null if there is no reply. */
export function idIn(info: Call, name: 'position' | 'floor'): string | null {
  const texts = textsOf(replyOf(info));
  return texts.length === 0 ? null : (texts[texts.indexOf(name) + 1] ?? null);
}

const sequences = 2n ** 64n;

/** Ids have the order of these numbers. */
export function rankOf(id: string): bigint {
  const [ms = '', sequence = '0'] = id.split('-');
  return BigInt(ms) * sequences + BigInt(sequence);
}

/** The shard that has made a record. */
export function shardOf({ id }: FeedRecord): number {
  return Number(((rankOf(id) % sequences) / 1_000_000n) % 1_000n);
}

export function shifted(id: string, by: number): string {
  const rank = rankOf(id) + BigInt(by);
  return `${rank / sequences}-${rank % sequences}`;
}

export function recordsAfter(records: readonly FeedRecord[], id: string): FeedRecord[] {
  const rank = rankOf(id);
  return records.filter((record) => rankOf(record.id) > rank);
}

/** The last `set` of each key that exists after these records. */
export function replay(records: readonly FeedRecord[]): Map<string, FeedRecord> {
  const keys = new Map<string, FeedRecord>();
  for (const record of records) {
    if (record.op === 'set') keys.set(record.key, record);
    else keys.delete(record.key);
  }
  return keys;
}
