import { hash } from 'node:crypto';
import { formatDouble, shortestDecimal } from '@kiwi/datatypes';
import { visitContent } from '@kiwi/keyspace';
import type {
  ContentCursor,
  ContentVisitor,
  Database,
  Keyspace,
  ReadonlyValue,
} from '@kiwi/keyspace';

const digestBytes = 20;
/** Redis's numbers for value types. The types of modules share one. */
const typeNumbers = {
  string: 0,
  list: 1,
  set: 2,
  zset: 3,
  hash: 4,
  stream: 6,
  'ReJSON-RL': 5,
  'MBbloom--': 5,
} as const;

/**
 * A digest of all data, equal to Redis's for the same data in any key order (Redis:
 * `computeDatasetDigest`). Elements with a meaningful order are mixed in; the others are combined
 * by XOR.
 */
export function digestOf({ databases }: Pick<Keyspace, 'databases'>): string {
  const whole = new Digest();
  for (const database of databases) {
    if (database.size === 0) continue;
    whole.mix(bigEndian(database.index));
    for (const key of database.keys()) {
      const digest = new Digest();
      digest.mix(key);
      addValue(digest, database, key);
      whole.add(digest.bytes);
    }
  }
  return whole.bytes.toString('hex');
}

/** The digest of one value and its deadline. Zeros when the key does not exist. */
export function valueDigestOf(database: Database, key: string): string {
  const digest = new Digest();
  addValue(digest, database, key);
  return digest.bytes.toString('hex');
}

function addValue(digest: Digest, database: Database, key: string): void {
  const value = database.peek(key);
  if (value === undefined) return;
  digest.mix(bigEndian(typeNumbers[typeof value === 'object' ? value.type : 'string']));
  addContent(digest, value);
  if (database.deadline(key) !== null) digest.add('!!expire!!');
}

function addContent(digest: Digest, value: ReadonlyValue): void {
  const visitor: ContentVisitor = {
    element: (text) => digest.mix(String(text)),
    member: (name, other) => {
      if (other === undefined) digest.add(name);
      else addPair(digest, name, typeof other === 'number' ? scoreText(other) : other);
    },
    detail: () => undefined,
  };
  let cursor: ContentCursor | null = [];
  while (cursor !== null) cursor = visitContent(value, cursor, visitor);
}

function addPair(digest: Digest, first: string, second: string): void {
  const pair = new Digest();
  pair.mix(first);
  pair.mix(second);
  digest.add(pair.bytes);
}

function scoreText(score: number): string {
  return Number.isFinite(score) ? shortestDecimal(score) : formatDouble(score);
}

class Digest {
  readonly bytes = Buffer.alloc(digestBytes);

  /** Combines by XOR, so the order does not matter. */
  add(part: string | Buffer): void {
    const other = sha1(part);
    for (let i = 0; i < digestBytes; i++) {
      this.bytes[i] = (this.bytes[i] as number) ^ (other[i] as number);
    }
  }

  /** Mixes in a part, so the order matters. */
  mix(part: string | Buffer): void {
    this.add(part);
    sha1(this.bytes).copy(this.bytes);
  }
}

function sha1(part: string | Buffer): Buffer {
  return hash('sha1', typeof part === 'string' ? Buffer.from(part, 'latin1') : part, 'buffer');
}

function bigEndian(number: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(number);
  return bytes;
}
