import { describe, expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import { loadLua } from '@kiwi/scripting/node';
import { FeedMember } from './testing/feed-member.ts';

const times = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i));
const fields = `FIELDS 700 ${times(700, (i) => `f${i} v`).join(' ')}`;
const earlierFeatures = logFeatures.slice(0, logFeatures.indexOf('eighthRevision'));

/** How many of 5,000 expired keys one entry with these commands deletes. */
function deletedBy(commands: readonly string[], features: typeof earlierFeatures | null = null) {
  const member = new FeedMember(loadLua);
  if (features !== null) member.machine.features.replaceWith(features);
  member.apply(`HSETEX model EX 100 ${fields}`, ...times(5_000, (i) => `SET old${i} v PX 1`));
  member.nowMs++;
  member.apply(...commands);
  return member.keyspace.databases[0]?.expiryCounts.keys;
}

describe('an entry deletes 500 expired keys', () => {
  it.each([
    ['and no more for writes without a TTL', times(700, (i) => `SET new${i} v`), 0],
    ['and one for each key that it sets with a TTL', times(700, (i) => `SET new${i} v EX 9`), 700],
    ['and one for each EXPIRE', ['SET k v', 'EXPIRE k 9', 'EXPIRE missing 9'], 1],
    ['and one for each field with a TTL', [`HSETEX hash EX 9 ${fields}`], 700],
    ['and one for each such field that it copies', ['COPY model hash'], 700],
    [
      'and one for each TTL that a script sets',
      [`EVAL for\ti=1,700\tdo\tredis.call('SETEX',i,9,1)\tend 0`],
      700,
    ],
    ['and 500 more if it has no commands', [], 500],
  ])('%s', (_, commands, more) => {
    expect(deletedBy(commands)).toBe(500 + more);
  });

  it.each([[[]], [['SET k v EX 9']]])('and never more before the eighth revision: %j', (calls) => {
    expect(deletedBy(calls, earlierFeatures)).toBe(500);
  });
});

describe('a feed with an age limit', () => {
  /** Each of these writes fills a segment, and an entry trims only one segment by itself. */
  function recordsAfterBursts(features: readonly (typeof logFeatures)[number][]): number {
    const member = new FeedMember(loadLua);
    member.machine.features.replaceWith(features);
    member.apply('FEED CREATE f MAXBYTES 64000 MAXAGE 1');
    for (let burst = 0; burst < 5; burst++) {
      member.apply(...times(10, (i) => `SET k${i} ${'v'.repeat(800)}`));
      member.nowMs += 2_000;
    }
    return member.records('f').length;
  }

  it('drops old records as fast as new ones come', () => {
    expect(recordsAfterBursts(logFeatures)).toBe(10);
  });

  it('drops one segment for each entry before the eighth revision', () => {
    expect(recordsAfterBursts(earlierFeatures)).toBe(46);
  });
});
