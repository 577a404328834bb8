import { allDatabasesMax } from '@kiwi/keyspace';
import { fits, integer, message, orMissing, orNull, repeated, text, wholeNumber } from '@kiwi/rpc';
import type { Schema } from '@kiwi/rpc';
import { areaCount, digestVersionAt } from '@kiwi/state-machine';
import type { DigestCursor, DigestStep } from '@kiwi/state-machine';
import * as v from 'valibot';
import { json } from './codecs.ts';
import type { Codec } from './codecs.ts';

/** The leader asks for the digests of the state at a log index. */
export interface DigestQuestion {
  /** Unique in the cluster. */
  readonly id: string;
  readonly index: number;
  readonly from: DigestCursor;
}

/** Each member sends it to all others. */
export interface DigestAnswer extends DigestQuestion {
  /** Null if the member had passed the index, or could not read its state there. */
  readonly step: DigestStep | null;
  /** It names the log up to that index. It is missing before the eighth revision. */
  readonly history?: string | undefined;
}

const uint32 = wholeNumber(2 ** 32 - 1);
const cursor = message<DigestCursor>({
  area: wholeNumber(areaCount),
  db: wholeNumber(allDatabasesMax - 1),
  place: uint32,
  done: uint32,
  type: text,
  page: repeated(v.pipe(text, v.regex(/^\d{1,20}$/))),
  pass: uint32,
});
// Each peer sends up to a hundred digests a second, and a function is cheaper than their schemas.
const digests = v.custom<DigestStep['digests']>(
  (list) => Array.isArray(list) && list.every(isDigest),
);
const step = orNull(message<DigestStep>({ digests, next: cursor }));
const history = orMissing(text);
const question = { id: text, index: integer, from: cursor };

export const digestQuestion = codecOf(message<DigestQuestion>(question));
export const digestAnswer = codecOf(message<DigestAnswer>({ ...question, step, history }));

function isDigest(pair: unknown): boolean {
  const [area, digest] = Array.isArray(pair) ? (pair as unknown[]) : [];
  const isArea = typeof area === 'number' && Number.isInteger(area) && area >= 0;
  return isArea && area < areaCount && typeof digest === 'string';
}

/** A message of another version counts as malformed. */
function codecOf<Message extends DigestQuestion>(schema: Schema<Message>): Codec<Message> {
  return {
    encode: (value) => json.encode({ version: digestVersionAt(value.from), ...value }),
    decode(payload) {
      const { version, ...value } = (json.decode(payload) ?? {}) as { version?: number };
      return fits(schema, value) && version === digestVersionAt(value.from) ? value : null;
    },
  };
}
