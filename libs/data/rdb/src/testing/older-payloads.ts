import { writeListpack } from '../packed/listpack.ts';
import { sealPayload } from '../payload/payload.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { rdbTypes } from '../values/rdb-types.ts';

/**
 * Redis no longer writes these encodings, so they are built by hand. Each element is given as
 * its raw bytes in the ziplist.
 */
function ziplist(...elements: readonly string[]): string {
  const entries = new RdbWriter();
  let before = 0;
  let last = 10;
  for (const element of elements) {
    last = 10 + entries.length;
    if (before < 254) entries.byte(before);
    else {
      entries.byte(254);
      entries.uint32(before);
    }
    entries.bytes(element);
    before = 10 + entries.length - last;
  }
  entries.byte(255);
  const header = new RdbWriter();
  header.uint32(10 + entries.length);
  header.uint32(last);
  header.uint16(elements.length);
  return header.take().toString('latin1') + entries.take().toString('latin1');
}

function text(value: string): string {
  const { length } = value;
  const byte = (n: number) => String.fromCharCode(n & 255);
  if (length < 64) return byte(length) + value;
  if (length < 16_384) return byte(0x40 | (length >> 8)) + byte(length) + value;
  return `\x80${byte(length >>> 24)}${byte(length >>> 16)}${byte(length >>> 8)}${byte(length)}${value}`;
}

/** Every encoding of an element, and its value. */
export const ziplistElements: readonly (readonly [bytes: string, value: string])[] = [
  [text(''), ''],
  [text('short'), 'short'],
  [text('m'.repeat(300)), 'm'.repeat(300)],
  [text('l'.repeat(20_000)), 'l'.repeat(20_000)],
  ['\xf1', '0'],
  ['\xfd', '12'],
  ['\xfe\x80', '-128'],
  ['\xc0\xff\x7f', '32767'],
  ['\xf0\x00\x00\x80', '-8388608'],
  ['\xd0\xff\xff\xff\x7f', '2147483647'],
  ['\xe0\x00\x00\x00\x00\x00\x00\x00\x80', '-9223372036854775808'],
  [text('after a long one'), 'after a long one'],
];
export const sampleZiplist = ziplist(...ziplistElements.map(([bytes]) => bytes));
export const sampleZipmap = `\x02\x05field\x05\x00value\x01g\xfe${'\x2c\x01\x00\x00'}\x03${'v'.repeat(300)}...\xff`;

function payload(type: number, ...strings: readonly string[]): string {
  const writer = new RdbWriter();
  writer.byte(type);
  if (type === rdbTypes.listQuicklistOfZiplists) writer.size(strings.length);
  for (const string of strings) writer.string(string);
  return sealPayload(writer.take(), 9);
}

/** Scores as strings. Some lengths mean infinities. */
function scoresAsTexts(): string {
  const writer = new RdbWriter();
  writer.byte(rdbTypes.zsetText);
  writer.size(4);
  writer.string('a');
  writer.byte(3);
  writer.bytes('2.5');
  writer.string('b');
  writer.byte(254);
  writer.string('c');
  writer.byte(255);
  writer.string('d');
  writer.byte(19);
  writer.bytes('0.10000000000000001');
  return sealPayload(writer.take(), 9);
}

/** A stream of Redis 5 and 6, which do not count what a group has read. */
function streamWithGroups(): string {
  const entries = ['0', '1', '2'].flatMap((later) => ['2', later, '0', 'v', '4']);
  const writer = new RdbWriter();
  writer.byte(rdbTypes.streamListpacks);
  writer.size(1);
  writer.size(16);
  for (const part of [1n, 1n]) writer.uint64BigEndian(part);
  writer.string(writeListpack(['3', '0', '1', 'f', '0', ...entries]));
  for (const number of [3, 3, 1]) writer.size(number);
  writer.size(5);
  for (const ms of [0, 1, 2, 3, 4]) {
    writer.string(`at ${ms}`);
    for (const number of [ms, ms === 0 ? 0 : 1, 0, 0]) writer.size(number);
  }
  return sealPayload(writer.take(), 9);
}

/** Values in the encodings of Redis 6 and before, each with a command that shows its content. */
export const olderPayloads: readonly (readonly [
  name: string,
  payload: string,
  look: readonly string[],
])[] = [
  ['a list as a ziplist', payload(rdbTypes.listZiplist, sampleZiplist), ['LRANGE', 'k', '0', '-1']],
  [
    'a list as a quicklist of ziplists',
    payload(
      rdbTypes.listQuicklistOfZiplists,
      sampleZiplist,
      ziplist(text('b'), '\xf5'),
      sampleZiplist,
    ),
    ['LRANGE', 'k', '0', '-1'],
  ],
  ['a hash as a ziplist', payload(rdbTypes.hashZiplist, sampleZiplist), ['HGETALL', 'k']],
  ['a hash as a zipmap', payload(rdbTypes.hashZipmap, sampleZipmap), ['HGETALL', 'k']],
  [
    'a sorted set as a ziplist',
    payload(rdbTypes.zsetZiplist, ziplist(text('a'), '\xf2', text('b'), text('2.5'))),
    ['ZRANGE', 'k', '0', '-1', 'WITHSCORES'],
  ],
  ['a stream with groups', streamWithGroups(), ['XINFO', 'GROUPS', 'k']],
  ['a sorted set with scores as texts', scoresAsTexts(), ['ZRANGE', 'k', '0', '-1', 'WITHSCORES']],
];

/** Payloads with a right checksum and a wrong content. */
export const malformedOlderPayloads: readonly (readonly [name: string, payload: string])[] = [
  ['an empty list', payload(rdbTypes.listZiplist, ziplist())],
  ['a field without a value', payload(rdbTypes.hashZiplist, ziplist(text('a')))],
  ['a field twice', payload(rdbTypes.hashZiplist, ziplist('\xf2', '\xf2', '\xf2', '\xf3'))],
  ['an empty zipmap', payload(rdbTypes.hashZipmap, '\x00\xff')],
  ['a zipmap that ends within a field', payload(rdbTypes.hashZipmap, '\x01\x01a\xff')],
  ['bytes behind a zipmap', payload(rdbTypes.hashZipmap, '\x01\x01a\x01\x00b\xff\xff')],
];
