import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { drawRest, MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { serializeForRedis7 } from '@kiwi/rdb';
import { dataCommands } from '../../data-commands.ts';
import { revisionOfCall } from '../../table/later-commands.ts';
import type { DataCommand } from '../../table/command.ts';
import { CommandRunner } from '../../testing/run.ts';

class Runner extends CommandRunner {
  constructor() {
    super(dataCommands);
  }

  line(text: string) {
    return this.run(...text.split(' '));
  }

  /** A field of XINFO STREAM. */
  info(field: string): number {
    return Number(new RegExp(`${field}\r\n:(\\d+)`).exec(this.raw(2, 'XINFO', 'STREAM', 's'))?.[1]);
  }

  get bytes(): number {
    const value = this.db.peek('s');
    return typeof value === 'object' ? value.memoryBytes : 0;
  }
}

/** A stream with more records and released entries than one part holds. */
function busyStream(): Runner {
  const redis = new Runner();
  redis.line('XGROUP CREATE s g 0 MKSTREAM');
  redis.line('XCFGSET s IDMP-MAXSIZE 150');
  const ids = Array.from({ length: 700 }, (_, i) => redis.line(`XADD s IDMP p${i % 4} ${i} * f v`));
  redis.line('XREADGROUP GROUP g c STREAMS s >');
  redis.line(`XNACK s g FAIL IDS 400 ${(ids as string[]).slice(100, 500).reverse().join(' ')}`);
  return redis;
}

/** Replies that show the records, and the order in which entries are claimed. */
const probe = (redis: Runner) =>
  [
    'XINFO STREAM s',
    'XREADGROUP GROUP g d CLAIM 0 STREAMS s >',
    ...['p0 0', 'p0 100', 'p0 104', 'p3 699'].map((sent) => `XADD s IDMP ${sent} * f v`),
  ].map((line) => redis.line(line));

describe('the record of an idempotent message', () => {
  it('expires exactly after the duration', () => {
    const redis = new Runner();
    const id = redis.line('XADD s IDMP p a * f v');
    redis.advance(99_999);
    expect(redis.line('XADD s IDMP p a * f v')).toBe(id);
    redis.line('XADD s IDMP q a * f v');
    redis.advance(1);
    expect([redis.info('pids-tracked'), redis.info('iids-tracked')]).toEqual([1, 1]);
    expect(redis.line('XADD s IDMP p a * f v')).not.toBe(id);
  });

  it('counts as memory until an XADD after its expiry', () => {
    const redis = new Runner();
    redis.line('XADD s MAXLEN 0 * f v');
    redis.line('XCFGSET s IDMP-DURATION 1');
    const before = redis.bytes;
    for (let i = 0; i < 600; i++) redis.line(`XADD s IDMP ${i} ${'x'.repeat(500)} MAXLEN 0 * f v`);
    expect(redis.bytes - before).toBeGreaterThan(600 * 500);
    redis.advance(1000);
    for (let i = 0; i < 10; i++) redis.line('XADD s MAXLEN 0 * f v');
    expect(redis.bytes).toBe(before);
  });

  it('follows the decisions of a Redis that replicates it', () => {
    const redis = new Runner();
    redis.keyspace.clock.keepsExpired = true;
    for (const id of ['1', '2', '*', '2']) {
      redis.line(`XADD s IDMP p a ${id === '*' ? id : `${redis.nowMs}-${id}`} f v`);
    }
    redis.line('XADD s IDMP p forgotten * f v');
    redis.keyspace.clock.keepsExpired = false;
    expect([redis.info('length'), redis.info('iids-duplicates')]).toEqual([2, 3]);
    expect(redis.line('XADD s IDMP p a * f v')).toBe(`${redis.nowMs}-2`);
  });
});

describe('records and released entries', () => {
  it('are in a checkpoint as they were at its cut', () => {
    const redis = busyStream();
    const loaded = new Runner();
    const { bytes } = redis;
    const cut = redis.keyspace.beginCut();
    const expected = probe(redis);
    redis.line('XCFGSET s IDMP-MAXSIZE 1');
    const checkpoint = new MemoryCheckpoint();
    checkpoint.commit(cut, drawRest(cut));
    checkpoint.loadInto(loaded.keyspace);
    expect(loaded.bytes).toBe(bytes);
    expect(probe(loaded)).toEqual(expected);
  });

  it('survive DUMP and RESTORE', () => {
    const redis = busyStream();
    const other = new Runner();
    other.run('RESTORE', 's', '0', redis.run('DUMP', 's') as string);
    expect(probe(other)).toEqual(probe(redis));
  });

  it('become a stream of Redis 7 in which a consumer holds the released entries', () => {
    const redis = busyStream();
    const other = new Runner();
    const payload = serializeForRedis7(redis.db.peek('s') ?? '');
    expect(payload.charCodeAt(0)).toBe(19);
    other.run('RESTORE', 's', '0', payload);
    expect((other.line('XPENDING s g') as unknown[])[3]).toEqual([
      ['', '400'],
      ['c', '300'],
    ]);
  });
});

describe('under the first revision', () => {
  const revisionOf = (redis: Runner, args: string[]) =>
    revisionOfCall(redis.table.resolve(args) as DataCommand, args);

  it.each([
    ['XADD s IDMP p a * f v', 'ERR Invalid stream ID specified as stream command argument'],
    ['XADD s KEEPREF * f v', 'ERR Invalid stream ID specified as stream command argument'],
    ['XTRIM s MAXLEN 1 ACKED', 'ERR syntax error'],
    ['XREADGROUP GROUP g c CLAIM 0 STREAMS s >', 'ERR syntax error'],
  ])('%s has its former error', (line, error) => {
    const redis = new Runner();
    redis.keyspace.revision = revision.first;
    expect(redis.line(line)).toEqual({ error });
    expect(revisionOf(redis, line.split(' '))).toBe(revision.second);
  });

  it.each(['XADD acked * idmp acked', 'XREADGROUP GROUP claim claim STREAMS claim >'])(
    '%s names no new option',
    (line) => expect(revisionOf(new Runner(), line.split(' '))).toBe(revision.first),
  );

  it('RESTORE creates no records and no released entries, and a client must wait', () => {
    const call = ['RESTORE', 's', '0', busyStream().run('DUMP', 's') as string];
    const redis = new Runner();
    redis.keyspace.revision = revision.first;
    expect(revisionOf(redis, call)).toBe(revision.second);
    redis.run(...call);
    expect(redis.info('iids-added')).toBeNaN();
    expect((redis.line('XPENDING s g') as unknown[])[3]).toEqual([['c', '700']]);
  });
});
