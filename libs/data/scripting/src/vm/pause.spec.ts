import { describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '../node/load-lua.ts';
import { ScriptVm } from './script-vm.ts';
import type { ScriptCall } from './script-call.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });

/** A counter: INCR returns its next value, any other command fails. */
function callOf(settings: Partial<ScriptCall>): ScriptCall {
  let count = 0;
  return {
    keys: ['k'],
    args: [],
    host: {
      call: ([name], reply) => {
        if (name === 'INCR') reply.integer(++count);
        else reply.error('ERR no such command');
      },
      isAllowed: () => true,
      log: () => undefined,
    },
    budget: 100_000_000,
    seed: 7,
    name: 'test',
    ...settings,
  };
}

interface Outcome {
  readonly reply: string;
  readonly pauses: number;
}

function run(source: string, settings: Partial<ScriptCall> = {}): Outcome {
  const reply = new ReplyEncoder();
  vm.run(vm.compile(source), callOf(settings), reply);
  let pauses = 0;
  for (; vm.isPaused; pauses++) vm.resume(reply);
  return { reply: reply.take().toString(), pauses };
}

const pauseAfter = 5_000;

describe('a script that pauses', () => {
  it.each([
    ['a loop', `local n = 0 for i = 1, 50000 do n = n + i end return n`],
    ['calls', `local n = 0 for i = 1, 2000 do n = n + redis.call('INCR', 'k') end return n`],
    [
      'nested functions',
      `local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end
       return {fib(20), select('#', unpack({1, 2, fib(15)}))}`,
    ],
    [
      'strings, tables and garbage',
      `local t = {} for i = 1, 5000 do t[#t + 1] = table.concat({i, 'x', tostring({} ~= nil)}, ',') end
       table.sort(t, function(a, b) return a < b end) return {#t, t[1], t[2500], t[5000]}`,
    ],
    [
      'many values',
      `local function many(n) if n == 0 then return end return n, many(n - 1) end
       local sum = 0 for i = 1, 500 do for _, v in ipairs({many(30)}) do sum = sum + v end end return sum`,
    ],
    [
      'instructions that take long',
      `local s = ('x'):rep(5000) local n = 0 for i = 1, 50 do n = n + #(s .. i) end return n`,
    ],
    [
      'a tail call',
      `local function f(n) if n == 0 then return 'end' end return f(n - 1) end return f(30000)`,
    ],
    [
      'an iterator',
      `local n = 0 for w in string.gmatch(('ab '):rep(9000), '%a+') do n = n + #w end return n`,
    ],
    [
      'caught errors',
      `local n = 0 for i = 1, 900 do if not pcall(error, 'x') then n = n + 1 end end return n`,
    ],
    ['an error', `for i = 1, 50000 do end\n error('at the end')`],
    [
      'an error in a function',
      `local function f() for i = 1, 50000 do end\n error({err = 'MY text'}) end f()`,
    ],
    ['an error of a command', `for i = 1, 50000 do end return redis.call('GET', 'k')`],
  ])('has the same result as without pauses: %s', (_, source) => {
    const { reply, pauses } = run(source, { pauseAfter });
    expect(pauses).toBeGreaterThan(2);
    expect(reply).toBe(run(source).reply);
  });

  it('can do more work than its budget, which counts from pause to pause', () => {
    const source = 'for i = 1, 1000000 do end return 1';
    expect(run(source, { budget: 100_000 }).reply).toContain('used up its budget of work');
    expect(run(source, { budget: 100_000, pauseAfter }).reply).toBe(':1\r\n');
  });

  it.each([
    ['a pcall', 'pcall(function() while true do end end)'],
    ['a coroutine', 'coroutine.wrap(function() while true do end end)()'],
    ['a metamethod', 'local x = setmetatable({}, {__index = function() while true do end end}).x'],
    ['a function for gsub', `string.gsub('x', 'x', function() while true do end end)`],
  ])('cannot pause within %s, where its budget ends it', (_, source) => {
    const { reply, pauses } = run(source, { budget: 100_000, pauseAfter });
    expect(reply).toContain('used up its budget of work');
    expect(pauses).toBe(0);
  });

  it('can be stopped with an error that says where it was', () => {
    const reply = new ReplyEncoder();
    const endless = vm.compile('while true do end');
    for (const [script, line] of [
      [endless, 1],
      [vm.compile('\n\nlocal function f() while true do end end f()'), 3],
    ] as const) {
      vm.run(script, callOf({ pauseAfter }), reply);
      vm.resume(reply);
      vm.stop('ERR Enough.', reply);
      const error = `-ERR Enough. script: test, on @user_script:${line}.\r\n`;
      expect(reply.take().toString()).toBe(error);
    }
    vm.run(endless, callOf({ pauseAfter }), reply);
    expect(() => vm.run(endless, callOf({}), reply)).toThrow('another script has paused');
    vm.abandon();
    expect(run('return 1').reply).toBe(':1\r\n');
  });
});
