import { beforeEach, describe, expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { stampBatch } from './entry/batch-header.ts';
import { encodeClockEntry, encodeScriptEntry } from './entry/control-entries.ts';
import { countFrame } from './frames/all-frames.ts';
import { batchOf, framesOf } from './testing/faulty-member.ts';
import { ShardMember } from './testing/shard-member.ts';
import { transactionFrames } from './testing/transaction-frames.ts';
import type { FrameBytes } from './testing/transaction-frames.ts';

const startMs = 1_800_000_000_000;
const timeInLua = `local t = redis.call('TIME') local us = t[1] .. string.format('%06d', t[2])`;
const record = ['EVAL', `${timeInLua} redis.call('RPUSH', KEYS[1], us)`, '1', 'b'];
const records = (count: number) => framesOf(...Array.from({ length: count }, () => record));

let member: ShardMember;
let sequence: number;
beforeEach(() => {
  member = new ShardMember(loadLua);
  sequence = 0;
});

function apply(frames: readonly FrameBytes[], afterUs = 0, to = member): void {
  const data = Buffer.from(batchOf(++sequence, frames).data);
  stampBatch(data, startMs + Math.floor(afterUs / 1000), 0, afterUs % 1000);
  to.applyEntry(data);
}

/** The times in a reply, in microseconds after the start. */
function timesIn(reply: string): number[] {
  return (reply.match(/\d{16}/g) ?? []).map((text) => Number(text) - startMs * 1000);
}

const recorded = (at = member) => timesIn(at.read('LRANGE b 0 -1'));

function stayBefore(...features: readonly string[]): void {
  member.machine.features.replaceWith(logFeatures.filter((one) => !features.includes(one)));
}

describe('the work of scripts', () => {
  const gaps = (times: number[]) => times.slice(1).map((timeUs, i) => timeUs - (times[i] ?? 0));
  const busy = ['EVAL', 'for i = 1, 1e5 do end', '0'];

  it('lets at most 200 scripts see one millisecond, as in Redis', () => {
    apply(records(500));
    apply(records(500));
    expect(recorded()).toHaveLength(1000);
    expect(Math.min(...gaps(recorded()))).toBeGreaterThanOrEqual(5);
    expect(Math.max(...gaps(recorded()))).toBeLessThan(10);
  });

  it('advances the clock, but not within a script or transaction', () => {
    const twice = ['EVAL', `${record[1]} ${busy[1]} ${record[1]}`, '1', 'b'];
    apply([...framesOf(twice), ...transactionFrames(null, framesOf(record, busy, record))]);
    apply(records(1));
    const taken = expect.closeTo(200, -2);
    expect(gaps(recorded())).toEqual([0, taken, 0, taken]);
  });

  it('costs a short script that does not ask for the time one microsecond', () => {
    apply([...framesOf(['EVAL', 'return 1', '0'], ['EVAL', 'return 1', '0']), ...records(1)]);
    expect(recorded()).toEqual([2]);
  });

  it('counts for the TTLs and stream ids behind it', () => {
    const after = framesOf(['PSETEX', 'k', '10', '1'], ['XADD', 's', '*', 'f', 'v']);
    apply([...framesOf(busy), ...after], 999);
    expect(member.keyspace.databases[0]?.deadline('k')).toBe(startMs + 11);
    expect(member.read('XRANGE s - +')).toContain(`${startMs + 1}-0`);
  });

  it("counts for 2 ms at most, because the leader's clock measures longer work", () => {
    const long = framesOf(['EVAL', 'for i = 1, 3e6 do end', '0']);
    apply([...transactionFrames(null, [...long, ...long]), ...records(1)]);
    while (member.machine.isPaused) member.applyEntry(encodeScriptEntry('continue', startMs));
    expect(recorded()).toEqual([2_001]);
  });

  it('is part of a checkpoint', () => {
    apply(records(300));
    const restarted = new ShardMember(loadLua);
    restarted.keyspace.clock.appliedMs = member.keyspace.clock.appliedMs;
    restarted.machine.load(member.machine.appliedIndex, member.machine.save());
    apply(records(1), 0, restarted);
    sequence--;
    apply(records(1));
    expect(recorded(restarted)).toEqual(recorded().slice(-1));
  });

  it('shows no two shards the same microsecond', () => {
    const source = `${timeInLua} redis.call('RPUSH', KEYS[1], us)`;
    const times = ['b', 'a'].flatMap((key, index) => {
      const shard = new ShardMember(loadLua, { index, count: 2 });
      sequence = 0;
      apply(framesOf(...Array.from({ length: 50 }, () => ['EVAL', source, '1', key])), 0, shard);
      return timesIn(shard.read(`LRANGE ${key} 0 -1`));
    });
    expect(new Set(times).size).toBe(100);
  });
});

describe('TIME in logged scripts, apart from their work', () => {
  beforeEach(() => stayBefore('ninthRevision'));

  it("begins at the entry's timestamp, and advances with each script", () => {
    apply(records(3), 5_998);
    expect(recorded()).toEqual([5_998, 5_999, 6_000]);
  });

  it('goes on behind an entry with an earlier timestamp, and jumps to a later one', () => {
    apply(records(2), 500);
    apply(records(1), 500);
    apply(records(1), 20);
    apply(records(1), 700);
    expect(recorded()).toEqual([500, 501, 502, 503, 700]);
  });

  it('is not moved by other writes', () => {
    apply([...framesOf(['SET', 'k', '1'], ['INCR', 'k']), ...records(1)]);
    expect(recorded()).toEqual([0]);
  });

  it('stays fixed within a script and within a transaction, as in Redis', () => {
    const twice = `${record[1]} ${record[1]}`;
    apply([...framesOf(['EVAL', twice, '1', 'b']), ...transactionFrames(null, records(2))]);
    apply(records(1));
    expect(recorded()).toEqual([0, 0, 1, 1, 2]);
  });

  it('agrees with the TTLs that a script sets', () => {
    apply([...records(1), ...framesOf(['EVAL', `redis.call('PEXPIRE', 'b', 10)`, '0'])], 999);
    expect(member.keyspace.databases[0]?.deadline('b')).toBe(startMs + 11);
  });

  it('goes on from a checkpoint', () => {
    apply(records(3));
    const restarted = new ShardMember(loadLua);
    restarted.keyspace.clock.appliedMs = member.keyspace.clock.appliedMs;
    restarted.machine.load(member.machine.appliedIndex, member.machine.save());
    apply(records(1), 0, restarted);
    expect(recorded(restarted)).toEqual([3]);
  });

  it('returns to the right time after a wrong clock', () => {
    apply(records(1), 60_000_900);
    member.applyEntry(encodeClockEntry(startMs));
    apply(records(1), 7);
    expect(recorded()).toEqual([60_000_900, 7]);
  });

  it('does not go back when a key moves to a shard with a slower clock', () => {
    const source = new ShardMember(loadLua, { index: 0, count: 2 });
    const target = new ShardMember(loadLua, { index: 1, count: 2 });
    source.log(countFrame.of({ count: 2, after: 0 }));
    source.nowMs += 5;
    source.log('SET b 1');
    Array.from(source.move(target, { first: keySlot('b'), last: keySlot('b') }));
    target.machine.executor.beginEntry(startMs, 0);
    expect(target.machine.executor.time.nextLogged() - startMs * 1000).toBe(6_000);
  });

  it("is the entry's millisecond in a log before the eighth revision", () => {
    stayBefore('eighthRevision', 'ninthRevision');
    apply(records(2), 5_998);
    expect([recorded(), member.machine.save().microsecond]).toEqual([[5_000, 5_000], 0]);
  });
});

describe('the commands behind a long script', () => {
  const long = ['EVAL', `for i = 1, 3e6 do end redis.call('PSETEX', 'inside', 9000, 1)`, '0'];
  const deadlines = () =>
    ['inside', 'behind'].map((key) => (member.keyspace.databases[0]?.deadline(key) ?? 0) - startMs);

  function runLong(): void {
    apply(framesOf(long, ['PSETEX', 'behind', '100', '1']));
    while (member.machine.isPaused)
      member.applyEntry(encodeScriptEntry('continue', startMs + 5000));
  }

  it('count their TTLs from its end', () => {
    runLong();
    expect(deadlines()).toEqual([9000, 5100]);
  });

  it("count them from the entry's timestamp before the eighth revision", () => {
    stayBefore('eighthRevision', 'ninthRevision');
    runLong();
    expect(deadlines()).toEqual([9000, 100]);
  });
});

describe('TIME outside the log', () => {
  beforeEach(() => stayBefore('ninthRevision'));
  const next = (afterUs: number) =>
    member.machine.executor.time.nextLocal(startMs * 1000 + afterUs) - startMs * 1000;

  it('advances with each read-only script, and changes no replicated state', () => {
    apply(records(2));
    const source = `local\tt=redis.call('TIME')return\tt[1]..string.format('%06d',t[2])`;
    const replies = [1, 2].map(() => member.read(`EVAL_RO ${source} 0`));
    expect([timesIn(replies.join()), member.machine.save().microsecond]).toEqual([[2, 3], 2]);
  });

  it('is later than what a script has seen, on a node whose clock is behind', () => {
    apply(records(1), 5_000);
    expect([next(100), next(200), next(9_000)]).toEqual([5_001, 5_002, 9_000]);
  });

  it('forgets the times of a wrong clock', () => {
    apply(records(1), 60_000_000);
    expect([next(60_000_005), next(100)]).toEqual([60_000_005, 100]);
  });
});
