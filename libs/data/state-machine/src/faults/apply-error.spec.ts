import { describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { transactionFrames } from '../testing/transaction-frames.ts';
import { batchOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';
import { ApplyPosition } from './apply-position.ts';

const append = ['APPEND', 'half', 'x'];
const later = ['SET', 'later', '1'];

function failing(error: Error = new RangeError('Array buffer allocation failed')): FaultyMember {
  const member = new FaultyMember(loadLua);
  member.fault = () => {
    throw error;
  };
  return member;
}

describe('an unexpected exception in a logged command', () => {
  it('stops the state machine, and names the entry and the command', () => {
    const member = failing();
    const entry = batchOf(7, framesOf(['SET', 'a', '1'], append, later), 1);
    expect(() => member.machine.apply([entry])).toThrow(
      'The node stops, because the command 7-2-00c0ffee (APPEND) of log entry 7 failed: RangeError: Array buffer allocation failed.',
    );
    expect(member.existing('later')).toEqual([]);
    // Nothing may read or save the half of a command.
    expect(member.machine.isPaused).toBe(true);
  });

  it('stops it within a transaction', () => {
    const entry = batchOf(1, transactionFrames(null, framesOf(append, later)));
    expect(() => failing().machine.apply([entry])).toThrow('1-1-00c0ffee (APPEND)');
  });

  it.each([
    "redis.pcall('APPEND', 'half', 'x')",
    "pcall(redis.call, 'APPEND', 'half', 'x')",
    "xpcall(function() redis.call('APPEND', 'half', 'x') end, function() end)",
    "coroutine.resume(coroutine.create(function() redis.call('APPEND', 'half', 'x') end))",
    "pcall(string.gsub, 'a', 'a', function() redis.call('APPEND', 'half', 'x') end)",
    "pcall(table.sort, {1, 2}, function() redis.call('APPEND', 'half', 'x') end)",
  ])('is not caught by %s', (call) => {
    const member = failing();
    const entry = batchOf(1, framesOf(['EVAL', `${call} redis.call('SET', 'later', 1)`, '0']));
    expect(() => member.machine.apply([entry])).toThrow('1-1-00c0ffee (EVAL)');
    expect(member.existing('later')).toEqual([]);
  });

  it('is an error reply in a log of the first revision', () => {
    const member = failing();
    member.machine.features.replaceWith([]);
    member.machine.apply([batchOf(1, framesOf(append, later))]);
    expect(member.answeredFaults).toEqual(['append']);
    expect(member.existing('half', 'later')).toEqual(['half', 'later']);
  });
});

describe('an error reply', () => {
  function replyOf({ machine }: FaultyMember, isLogged: boolean): unknown {
    const reply = new ReplyEncoder();
    machine.executor.runFor(machine.commands.commandOf(append), append, 0, reply, isLogged);
    return reply.take();
  }

  it('answers an unexpected exception outside the log', () => {
    expect(replyOf(failing(), false)).toBe("-ERR internal error in 'append'\r\n");
  });

  it.each([
    ['string', () => 'x'.repeat(2 ** 30)],
    ['array', () => new Array<number>(2 ** 32)],
  ])('answers a command that needs a longer %s than any member can hold', (_, fault) => {
    const member = new FaultyMember(loadLua);
    member.fault = fault;
    expect(replyOf(member, true)).toBe("-ERR a value is too large for 'append'\r\n");
  });
});

it('a script that nests coroutines without end does not stop the state machine', () => {
  const member = new FaultyMember(loadLua);
  const scripts = ['local function f() coroutine.wrap(f)() end f()', "redis.call('SET', 'a', 1)"];
  member.machine.apply([batchOf(1, framesOf(...scripts.map((script) => ['EVAL', script, '0'])))]);
  expect(member.existing('a')).toEqual(['a']);
});

it('another thread sees which command runs', () => {
  const member = new FaultyMember(loadLua);
  const seen = new ApplyPosition(member.machine.executor.position.memory);
  const positions: string[] = [];
  member.fault = () => positions.push(seen.describe());
  const script = ['EVAL', "redis.call('APPEND', 'a', 'x')", '0'];
  member.machine.apply([batchOf(1, framesOf(later)), batchOf(2, framesOf(later, append, script))]);
  expect(positions).toEqual([
    'the command 2-2-00c0ffee (APPEND) of log entry 2',
    'the command 2-3-00c0ffee (EVAL) of log entry 2',
  ]);
  expect(seen.progress).toBeNull();
});
