import { describe, expect, it } from '@jest/globals';
import { areaCount, digestVersionAt, startOf } from '@kiwi/state-machine';
import { peerMessage } from './catalog.ts';
import type { Message } from './catalog.ts';
import { dispatcher } from './peer-message.ts';
import type { PeerMessage } from './peer-message.ts';

type Name = keyof typeof peerMessage;

const one = '\0\0\0\0\0\0\xf0\x3f';
const two = '\0\0\0\0\0\0\0\x40';
const raw = Buffer.from('raw');
const from = startOf(0);
const digest = `{"version":${digestVersionAt(from)},"id":"a","index":7,"from":${JSON.stringify(from)}`;

/** Members of earlier releases send and expect these bytes, so a row must never change. */
const wire: { [N in Name]: [kind: number, value: Message<N>, payload: string] } = {
  batch: [1, raw, 'raw'],
  retry: [2, undefined, ''],
  announced: [4, { host: 'é', port: 1 }, '{"host":"\xc3\xa9","port":1}'],
  memory: [5, raw, 'raw'],
  progressQuestion: [6, { id: 1, index: 2 }, one + two],
  progressAnswer: [7, { id: 1, count: 2 }, one + two],
  clockQuestion: [8, { askedMs: 1 }, one],
  clockAnswer: [9, { askedMs: 1, unixMs: 2 }, one + two],
  killScript: [12, { script: 2 }, two],
  onDisk: [13, undefined, ''],
  skipped: [20, ['1.2', '3.4'], '1.2 3.4'],
  digestQuestion: [21, { id: 'a', index: 7, from }, `${digest}}`],
  digestAnswer: [22, { id: 'a', index: 7, from, step: null }, `${digest},"step":null}`],
  applyLag: [30, { appliedIndex: 1, lagMs: 2 }, one + two],
  presenceQuestion: [50, { call: '5', home: '2.9' }, '5 2.9'],
  presenceAnswer: [51, { call: '5', home: '2.9', present: '1', ledTerm: '3' }, '5 2.9 1 3'],
  publishedBatch: [60, raw, 'raw'],
  counts: [61, raw, 'raw'],
  countsReceipt: [62, raw, 'raw'],
  publishedEnd: [63, { incarnation: 1, position: 2, floor: 1 }, one + two + one],
  publishedReceipt: [64, { incarnation: 1, position: 2, isMissing: 1 }, one + two + one],
  checkpointing: [70, true, '\x01'],
  fitToLead: [71, { term: 1, fitForMs: 2 }, one + two],
  leaderChosen: [72, { term: 2 }, two],
  call: [100, { id: 1, body: ['a', 2] }, `${one}["a",2]`],
  reply: [101, { id: 1, body: { result: 2 } }, `${one}{"result":2}`],
};

const messageOf = (name: Name) => peerMessage[name] as PeerMessage<unknown>;

function received(name: Name, payload: string, kind = wire[name][0]): unknown[] {
  const values: unknown[] = [];
  const receive = dispatcher(messageOf(name).to((_, value) => values.push(value)));
  receive('2', kind, Buffer.from(payload, 'latin1'));
  return values;
}

describe('peer messages', () => {
  it.each(Object.keys(peerMessage) as Name[])('keep the bytes of %s', (name) => {
    const [kind, value, payload] = wire[name];
    const [sentKind, sent] = messageOf(name).of(value);
    expect([sentKind, Buffer.from(sent).toString('latin1')]).toEqual([kind, payload]);
    expect(received(name, payload)).toEqual([value]);
  });

  it('have distinct numbers', () => {
    const kinds = Object.values(peerMessage).map(({ kind }) => kind);
    expect(new Set(kinds).size).toBe(kinds.length);
  });

  it('are dropped if they are malformed or of another kind', () => {
    expect(received('progressAnswer', one)).toEqual([]);
    expect(received('announced', '{')).toEqual([]);
    expect(received('reply', '[3]')).toEqual([]);
    expect(received('killScript', one, 255)).toEqual([]);
  });

  it('are dropped unless each digest is a string with a known area', () => {
    const isTaken = (digests: unknown): boolean => {
      const step = JSON.stringify({ digests, next: from });
      return received('digestAnswer', `${digest},"step":${step}}`).length > 0;
    };
    const first = [0, 'a'];
    expect(isTaken([first, [areaCount - 1, 'b']])).toBe(true);
    const pairs = [[areaCount, 'b'], [-1, 'b'], [0.5, 'b'], ['1', 'b'], [1, 2], [1], null];
    expect(pairs.filter((pair) => isTaken([first, pair]))).toEqual([]);
    expect(isTaken({})).toBe(false);
  });
});
