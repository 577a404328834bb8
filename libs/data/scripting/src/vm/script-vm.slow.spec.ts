import { describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { loadLua } from '../node/load-lua.ts';
import type { ScriptHost } from '../runtime/script-host.ts';
import { sha1 } from '../runtime/sha1.ts';
import { ScriptSyntaxError, ScriptVm } from './script-vm.ts';

const lua = loadLua();

/** A Redis with GET, SET and LPUSH. */
function memoryHost(): ScriptHost {
  const values = new Map<string, string>();
  return {
    call([name = '', key = '', value = ''], reply: ReplySink) {
      if (name === 'GET') reply.bulkOrNull(values.get(key));
      else if (name === 'SET') {
        values.set(key, value);
        reply.ok();
      } else reply.error('WRONGTYPE Operation against a key holding the wrong kind of value');
    },
    isAllowed: ([name]) => (name === 'GET' ? true : null),
    log: () => undefined,
  };
}

interface Outcome {
  readonly reply: string;
  readonly units: number;
}

interface Settings {
  readonly budget?: number;
  readonly protocol?: 2 | 3;
}

const defaultBudget = 1_000_000;

function run(vm: ScriptVm, source: string, settings: Settings = {}): Outcome {
  const { budget = defaultBudget, protocol = 2 } = settings;
  const host = memoryHost();
  const reply = new ReplyEncoder();
  reply.protocol = protocol;
  const call = { keys: ['k'], args: ['a'], host, budget, seed: 7, name: sha1(source) };
  const units = vm.run(vm.compile(source), call, reply);
  return { reply: reply.take().toString(), units };
}

const newVm = (): ScriptVm => new ScriptVm({ module: lua, redisVersion: '7.2.4' });

describe('a script', () => {
  const vm = newVm();

  it('gets keys and arguments, calls commands, and returns Lua values as replies', () => {
    const source = `redis.call('SET', KEYS[1], ARGV[1]) return {redis.call('GET', KEYS[1]), 2.9, true}`;
    expect(run(vm, source).reply).toBe('*3\r\n$1\r\na\r\n:2\r\n:1\r\n');
    expect(run(vm, 'return {double = 1.5}', { protocol: 3 }).reply).toBe(',1.5\r\n');
  });

  it('ends at an error of a command, unless it used pcall', () => {
    const text = 'WRONGTYPE Operation against a key holding the wrong kind of value';
    const source = `return redis.call('LPUSH', 'k', 1)`;
    expect(run(vm, source).reply).toBe(`-${text} script: ${sha1(source)}, on @user_script:1.\r\n`);
    expect(run(vm, `return redis.pcall('LPUSH', 'k', 1)['err']`).reply).toContain(text);
  });

  it('passes the right texts to commands while the collector reuses their memory', () => {
    const source = `for i = 100, 999 do
        redis.call('SET', 'key' .. i, i)
        if i % 7 == 0 then collectgarbage() end
      end
      local found = 0
      for i = 100, 999 do
        if tonumber(redis.call('GET', 'key' .. i)) == i then found = found + 1 end
      end
      return found`;
    expect(run(vm, source, { budget: 10_000_000 }).reply).toBe(':900\r\n');
  });

  it('cannot change globals or libraries, and cannot escape from Lua', () => {
    for (const source of ['x = 1', 'string.x = 1', '_G.x = 1', 'rawset(_G, "x", 1)']) {
      expect(run(vm, source).reply).toContain('Attempt to modify a readonly table');
    }
    for (const name of ['io', 'debug', 'package', 'dofile', 'print', 'newproxy']) {
      expect(run(vm, `return ${name}`).reply).toContain('nonexistent global variable');
    }
    const namesOfOs = 'local names = {} for name in pairs(os) do names[#names + 1] = name end';
    expect(run(vm, `${namesOfOs} return table.concat(names)`).reply).toBe('$5\r\nclock\r\n');
    const compiled = `return tostring(loadstring(string.dump(function() end)))`;
    expect(run(vm, compiled).reply).toBe('$3\r\nnil\r\n');
  });

  it('with a syntax error is refused', () => {
    expect(() => vm.compile('return +')).toThrow(ScriptSyntaxError);
  });
});

const deletedElements = `local t = {} for i = 1, 30000 do t['k' .. i] = i end
  for i = 1, 30000 do t['k' .. i] = nil end`;
const nestedTables = `local t = {a = 1} for i = 1, 90 do t = setmetatable({}, {__index = t}) end`;

describe('the limits of a script', () => {
  const vm = newVm();

  it.each([
    ['an endless loop', 'while true do end'],
    ['one that catches errors', 'while true do pcall(function() while true do end end) end'],
    ['copies of large strings', `local s = ('x'):rep(1e6) while true do local t = s .. 'a' end`],
    ['a pattern with exponential cost', `return ('a'):rep(500):find(('a?'):rep(80) .. 'b')`],
    ['moves in a large table', `local t = {} while true do table.insert(t, 1, 0) end`],
    ['many coroutines', 'while true do coroutine.wrap(function() end)() end'],
  ])('end %s', (_, source) => {
    const { reply, units } = run(vm, source);
    expect(reply).toContain('used up its budget of work');
    expect(units).toBeGreaterThan(defaultBudget);
  });

  // One instruction can take long, so it must cost more than one unit.
  it.each([
    ['a new string', `local s = ('x'):rep(1e6)`, `local t = s .. 'y'`, 1e6],
    ['a comparison', `local a, b = ('x'):rep(1e6), ('x'):rep(1e6) .. 'y'`, `local t = a < b`, 2e6],
    ['a text as a number', `local s = ('1'):rep(1e6)`, `local t = s + 0`, 4e6],
    ['the way over deleted elements', deletedElements, 'next(t)', 24 * 30_000],
    ['many parameters', `local t = {} for i = 1, 7000 do t[i] = i end`, 'type(unpack(t))', 28_000],
    ['the way through metatables', nestedTables, 'local x = t.a', 90 * 16],
  ])('count the work of %s', (_, setUp, instruction, bytes) => {
    const unitsOf = (rounds: number): number =>
      run(vm, `${setUp} for i = 1, ${rounds} do ${instruction} end`, { budget: 1e9 }).units;
    const rounds = 100;
    // Less is left over than is reported at a time.
    expect(unitsOf(rounds) - unitsOf(0)).toBeGreaterThan((rounds * bytes) / 4 - 5000);
  });

  it('leave no part of a result', () => {
    const source = `local t = {} for i = 1, 100 do t[i] = i end for i = 1, 3 do
      local u = {} for j = 1, 100 do u[j] = t end t = u end return t`;
    expect(run(vm, source).reply).toMatch(/^-ERR the script used up its budget of work/);
  });

  it('restrict its memory', () => {
    const source = `local t = {} local s = ('x'):rep(1e6) for i = 1, 300 do t[i] = s .. i end return #t`;
    expect(run(vm, source, { budget: 1e9 }).reply).toContain('not enough memory');
  });

  it('end recursion of every kind with an error', () => {
    for (const source of [
      'local function f() return 1 + f() end return f()',
      'local t = setmetatable({}, {__index = function(t, k) return t[k] end}) return t.x',
      'local t = {} t[1] = t return t',
      'local t = {} t[1] = t return cjson.encode(t)',
      `return cjson.decode(('['):rep(100000))`,
      `return loadstring('return ' .. ('('):rep(10000))()`,
      `return ('x'):find(('(x?'):rep(300) .. (')'):rep(300))`,
    ]) {
      expect(run(vm, source).reply).toMatch(/^[-*]/);
      expect(run(vm, 'return 1').reply).toBe(':1\r\n');
    }
  });
});

describe('the result of a script', () => {
  const sources = [
    'return tostring({})',
    `local t = {} for i = 1, 50 do t['k' .. i] = i end local r = {} for k in pairs(t) do r[#r+1] = k end return r`,
    `local t = {} for i = 1, 50 do t[{}] = i end local r = {} for _, v in pairs(t) do r[#r+1] = v end return r`,
    `return {tostring(math.random()), math.random(100)}`,
    `local t = setmetatable({}, {__mode = 'k'}) for i = 1, 2000 do t[{}] = i end local n = 0 for _ in pairs(t) do n = n + 1 end return n`,
    `return tostring(collectgarbage('count'))`,
    'x = 1',
    `local t = {} while true do t[#t+1] = ('x'):rep(1e5) .. #t end`,
    'while true do end',
  ];

  it('does not depend on what ran before', () => {
    const fresh = sources.map((source) => run(newVm(), source));
    const used = newVm();
    for (const source of [...sources, ...sources.toReversed()]) run(used, source);
    expect(sources.map((source) => run(used, source))).toEqual(fresh);
  });
});
