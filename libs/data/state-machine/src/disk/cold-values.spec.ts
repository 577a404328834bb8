import { describe, expect, it } from '@jest/globals';
import { inMemory } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { execFrame } from '../frames/all-frames.ts';
import { batchOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';

const mebibyte = 1024 * 1024;
const keys = Array.from({ length: 20 }, (_, i) => `key${i}`);
const texts = Array.from({ length: 16 }, (_, i) => String(i).padEnd(mebibyte / 16));
const pairs = texts.flatMap((text, i) => [`f${i}`, text]);

/** A member with a budget of 5 MiB, whose keys are hashes of 1 MiB. */
class ColdMember extends FaultyMember {
  readonly db = this.keyspace.databases[0] as Database;
  #index = 0;

  constructor() {
    super(loadLua);
    this.keyspace.diskSettings = { ...inMemory, memoryBytes: 5 * mebibyte };
    for (const key of keys) this.peakOf(['HSET', key, ...pairs]);
  }

  /** Applies one entry. Returns the most that the cache held when a key changed, in MiB. */
  peakOf(...commands: string[][]): number {
    let bytes = 0;
    const measure = () => void (bytes = Math.max(bytes, this.keyspace.heapBytes));
    this.keyspace.listenToKeyEvents({ keyEvent: measure });
    this.machine.apply([batchOf(++this.#index, framesOf(...commands))]);
    return bytes / mebibyte;
  }
}

const changes = keys.map((key) => ['HSET', key, 'new', 'value']);
const script = "for _, key in ipairs(ARGV) do redis.call('HSET', key, 'new', 'value') end";

describe('an entry that changes more cold values than fit into memory', () => {
  it.each([
    ['a pipeline', changes],
    ['a transaction', [[execFrame.name, '-', String(keys.length)], ...changes]],
    ['a script', [['EVAL', script, '0', ...keys]]],
  ])('lets them go between the commands of %s', (_, commands) => {
    const member = new ColdMember();
    expect(member.peakOf(...commands)).toBeLessThan(10);
    for (const key of keys) expect(member.db.peek(key)).toMatchObject({ size: 17 });
  });

  it('lets copies go, too', () => {
    const member = new ColdMember();
    expect(member.peakOf(...keys.map((key) => ['COPY', 'key0', `${key}:copy`]))).toBeLessThan(10);
    expect(member.db.size).toBe(2 * keys.length);
  });

  it('lets them go between the fields that expire', () => {
    const member = new ColdMember();
    const { clock } = member.keyspace;
    const deadlineMs = clock.appliedMs + 1000;
    for (const key of keys) {
      member.peakOf(['HPEXPIREAT', key, String(deadlineMs), 'FIELDS', '1', 'f0']);
    }
    clock.appliedMs = deadlineMs;
    expect(member.peakOf()).toBeLessThan(10);
    for (const key of keys) expect(member.db.peek(key)).toMatchObject({ size: 15 });
  });
});
