import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Command } from '../../clients/call.ts';

export const kinds = ['HASH', 'JSON'] as const;
export type Kind = (typeof kinds)[number];

export const tags = ['red', 'green', 'blue'];
export const words = ['kiwi', 'lime', 'plum', 'fig'];
export const numbersMax = 20;

export interface Document {
  readonly kind: Kind;
  /** No other write of the run has this version. */
  readonly version: number;
  /** It is null once this field of a hash has expired. */
  readonly tag: string | null;
  /** The vector grows with it too. */
  readonly n: number;
  readonly text: string;
}

/** The documents that exist, by their keys. */
export type Content = ReadonlyMap<string, Document>;

export function drawDocument(random: SeededRandom, kind: Kind, version: number): Document {
  const text = Array.from({ length: random.integer(1, 4) }, () => random.pick(words)).join(' ');
  return { kind, version, tag: random.pick(tags), n: random.below(numbersMax), text };
}

/** The FLOAT32 vector `[2 + n / 64, 0]`. All its bytes are ASCII. */
export const vectorOf = (n: number): string => `\0\0${String.fromCharCode(n)}@\0\0\0\0`;

export function creationOf(name: string, kind: Kind, prefix: string): Command {
  const field = (as: string) => (kind === 'HASH' ? as : `$.${as} AS ${as}`);
  const schema = [
    `${field('version')} NUMERIC ${field('n')} NUMERIC ${field('tag')} TAG ${field('text')} TEXT`,
    `${field('vector')} VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2`,
  ];
  return `FT.CREATE ${name} ON ${kind} PREFIX 1 ${prefix} SCHEMA ${schema.join(' ')}`.split(' ');
}

/** Replaces whatever the key has. */
export function storing(key: string, { kind, ...fields }: Document): Command[] {
  const { n } = fields;
  const hash = Object.entries({ ...fields, vector: vectorOf(n) }).flat();
  const json = JSON.stringify({ ...fields, vector: [2 + n / 64, 0] });
  const write = kind === 'HASH' ? ['HSET', key, ...hash.map(String)] : ['JSON.SET', key, '$', json];
  return [['DEL', key], write];
}

/** Changes the version and the tag in place. */
export function retagging(key: string, { kind, version, tag }: Document): Command {
  if (kind === 'HASH') return ['HSET', key, 'version', String(version), 'tag', String(tag)];
  return ['JSON.MERGE', key, '$', JSON.stringify({ version, tag })];
}
