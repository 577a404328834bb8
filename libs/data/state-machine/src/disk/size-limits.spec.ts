import { describe, expect, it } from '@jest/globals';
import { logFeatures } from '@kiwi/commands';
import type { LogFeature } from '@kiwi/commands';
import { ListValue, SetValue, SortedSetValue, streamIdMin, StreamValue } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { encodeScriptEntry } from '../entry/control-entries.ts';
import { batchOf, entryOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';

const text = 'x'.repeat(1024 * 1024);
/** They share the memory of their text, until somebody compares them. */
const large = Array.from({ length: 66 }, (_, i) => `${i}${text}`);
const callArguments = 'return redis.call(unpack(ARGV))';

/** A member without a budget, whose values of each type exceed the limit. */
class FullMember extends FaultyMember {
  readonly db = this.keyspace.databases[0] as Database;

  constructor(...lacking: LogFeature[]) {
    super(loadLua);
    this.machine.features.replaceWith(logFeatures.filter((feature) => !lacking.includes(feature)));
    const zset = new SortedSetValue();
    const list = new ListValue();
    const stream = new StreamValue();
    for (const [i, member] of large.entries()) {
      zset.set(member, i);
      list.pushLast(text);
      stream.append({ ms: i + 1, seq: 0 }, ['f', text], 0);
      const set = new SetValue();
      set.add(member);
      this.db.put(`set${i}`, set);
    }
    for (let i = 0; i < 1000; i++) list.pushLast('small');
    stream.createGroup('g', streamIdMin, null);
    for (const [key, value] of Object.entries({ zset, list, stream, text }))
      this.db.put(key, value);
  }

  /** Runs a logged command, and returns the first line of its reply. */
  call(...args: string[]): string {
    const reply = new ReplyEncoder();
    this.machine.executor.runFor(this.machine.commands.commandOf(args), args, 0, reply, true);
    return [reply.take()].flat()[0]?.split('\r\n', 1)[0] ?? '';
  }
}

describe('the limits of size in apply', () => {
  const member = new FullMember();
  const sets = large.map((_, i) => `set${i}`).join(' ');

  it.each([
    ['COPY zset copy', /^-ERR COPY needs all of 'zset'/],
    ['ZPOPMIN zset 70', /^-ERR the elements of 'zset'/],
    ['ZRANGESTORE copy zset 0 -1', /^-ERR the elements of 'zset'/],
    ['ZRANDMEMBER zset 70', /^-ERR the elements of 'zset'/],
    ['BF.RESERVE filter 0.001 40000000', /^-OOM the value of 'filter'/],
    ['COPY list copy', /^-ERR COPY needs all of 'list'/],
    ['SORT list ALPHA STORE copy', /^-ERR SORT needs all of 'list'/],
    // The average element is small.
    ['LPOP list 70', /^-ERR the elements of 'list'/],
    ['LMPOP 2 missing list LEFT COUNT 70', /^-ERR the elements of 'list'/],
    ['XREADGROUP GROUP g c STREAMS stream >', /^-ERR the elements of 'stream'/],
    [`XCLAIM stream g c 0${' 1-0'.repeat(70)} FORCE`, /^-ERR the elements of 'stream'/],
    [`SUNIONSTORE copy ${sets}`, /^-OOM the result from 'set0'/],
    [`ZUNIONSTORE copy 66 ${sets}`, /^-OOM the result from 'set0'/],
  ])('refuse call %# alike inside and outside scripts', (line, error) => {
    const { changes } = member.keyspace;
    expect(member.call(...line.split(' '))).toMatch(error);
    expect(member.call('EVAL', callArguments, '0', ...line.split(' '))).toMatch(error);
    expect(member.keyspace.changes).toBe(changes);
  });

  it('count what SORT finds with GET', () => {
    member.call('RPUSH', 'names', ...large.map(() => 'text'));
    expect(member.call('SORT', 'names', 'BY', 'none', 'GET', '*')).toMatch(/^-ERR SORT needs/);
  });

  it('count the entries that XAUTOCLAIM would return', () => {
    for (let i = 0; i < 2; i++) {
      member.call(...'XREADGROUP GROUP g c COUNT 33 STREAMS stream >'.split(' '));
    }
    const claim = 'XAUTOCLAIM stream g other 0 0 COUNT'.split(' ');
    expect(member.call(...claim, '100')).toMatch(/^-ERR the elements of 'stream'/);
    expect(member.call(...claim, '100', 'JUSTID')).toBe('*3');
    expect(member.call(...claim, '2')).toBe('*3');
  });

  it('let a sorted set grow, and a script move its members', () => {
    expect(member.call('ZADD', 'zset', '1', 'job')).toBe(':1');
    const script = "redis.call('LPUSH', KEYS[2], 'job') return redis.call('ZREM', KEYS[1], 'job')";
    expect(member.call('EVAL', script, '2', 'zset', 'ready')).toBe(':1');
    expect(member.call('RPOP', 'list', '1000')).toBe('*1000');
  });

  it('come with lexical ranges that do not depend on the history of a set', () => {
    const elements = Array.from({ length: 3000 }, (_, i) => [`${i}`, `${(i * 7919) % 3001}`]);
    member.call('ZADD', 'up', ...elements.flat());
    member.call('ZADD', 'down', ...elements.toReversed().flat());
    const counts = (key: string) =>
      ['[15', '[2', '(5', '[77'].map((max) => member.call('ZLEXCOUNT', key, '-', max));
    expect(counts('down')).toEqual(counts('up'));
  });

  it('follow a key that the same entry renames', () => {
    const frames = framesOf(['RENAME', 'list', 'work'], ['COPY', 'work', 'copy']);
    member.machine.apply([batchOf(1, frames)]);
    expect(member.existing('list', 'work', 'copy')).toEqual(['work']);
  });

  it('never keep a popped element from returning', () => {
    const command = member.machine.commands.commandOf(['BZPOPMIN', 'zset', '0']);
    let putBack: readonly string[] = [];
    member.machine.executor.runBlocking(command, ['BZPOPMIN', 'zset', '0'], 0, null, false, {
      grant: () => 1,
      took: (args) => (putBack = args),
    });
    member.machine.apply([batchOf(2, framesOf([...putBack]))]);
    expect(member.db.peek('zset')).toMatchObject({ size: large.length });
  });

  it('leave a cluster without a budget its larger limits', () => {
    const unlimited = new FullMember('sizeLimits');
    expect(unlimited.call('ZADD', 'zset', '1', 'new')).toBe(':1');
    // The script pays for so many bytes that it yields before its reply.
    const script = ['EVAL', `redis.call('SET', 'result', redis.call(unpack(ARGV)))`, '0'];
    unlimited.machine.apply([batchOf(1, framesOf([...script, 'COPY', 'list', 'copy']))]);
    for (let index = 2; unlimited.machine.isPaused; index++)
      unlimited.machine.apply([entryOf(index, encodeScriptEntry('continue', 0))]);
    expect(unlimited.call('INCRBY', 'result', '0')).toBe(':1');
  });

  it('bind only scripts before the fourth revision, and not in their growth', () => {
    const former = new FullMember(
      'fourthRevision',
      'fifthRevision',
      'sixthRevision',
      'seventhRevision',
      'eighthRevision',
      'ninthRevision',
    );
    expect(former.call('EVAL', callArguments, '0', 'ZADD', 'zset', '1', 'new')).toBe(':1');
    expect(former.call('EVAL', callArguments, '0', 'COPY', 'list', 'copy')).toMatch(/^-ERR COPY/);
    expect(former.call('EVAL', callArguments, '0', 'COPY', 'zset', 'other')).toBe(':1');
    expect(former.call('COPY', 'list', 'copy')).toBe(':1');
    expect(former.call('LPOP', 'list', '70')).toBe('*70');
  });
});
