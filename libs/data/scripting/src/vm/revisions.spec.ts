import { describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '../node/load-lua.ts';
import { echoingHost, plainCall } from '../testing/extreme-calls.ts';
import type { LuaRevision } from './script-call.ts';
import { ScriptVm } from './script-vm.ts';

const lua = loadLua();
const newVm = (): ScriptVm => new ScriptVm({ module: lua, redisVersion: '7.2.4' });
const shared = newVm();
const spent = 'used up its budget of work';

function run(source: string, revision: LuaRevision, budget = 10_000_000, vm = shared): string {
  const reply = new ReplyEncoder();
  vm.run(vm.compile(source), { ...plainCall, budget, revision }, reply);
  return reply.take().toString();
}

describe('the second revision answers as Redis, and the first keeps its result', () => {
  it.each([
    [`('abc'):sub(2, 2^32)`, '', 'bc'],
    [`('abc'):byte(-2^40, 2^40)`, 'nil', '97'],
    [`select(2^32 + 2, 'a', 'b')`, 'bad argument', 'b'],
    [`table.remove({'a', 'b'}, 2^32 + 1)`, 'nil', 'a'],
    [`#('a'):rep(1/0)`, spent, '0'],
    [`(('aaa'):gsub('a', 'b', 1.5))`, 'bba', 'baa'],
    [`('abc'):find('b', 1/0)`, 'nil', '2'],
    [`('%x'):format(2^63 + 2^62)`, '8000000000000000', 'c000000000000000'],
    [`cjson.decode_invalid_numbers('off')`, 'true', 'false'],
    [`server == redis`, "nonexistent global variable 'server'", 'true'],
    [`os == os and os.clock() < 1`, "nonexistent global variable 'os'", 'true'],
    [`cjson.null`, 'userdata: 0', 'userdata: (nil)'],
  ])('%s', (expression, first, second) => {
    const source = `local value = ${expression} return tostring(value)`;
    expect(run(source, 1)).toContain(first === '' ? '$0\r\n' : first);
    expect(run(source, 2)).toBe(`$${second.length}\r\n${second}\r\n`);
  });

  it.each([
    ['unpack({1, 2, 3}, 0, 2147483647)', 'too many results to unpack'],
    [String.raw`cmsgpack.unpack(('\145'):rep(7000) .. '\1')`, 'stack overflow'],
  ])('%s is an error, which only the second lets a script catch', (call, message) => {
    const source = `return select(2, pcall(function() ${call} end))`;
    expect(run(source, 1)).toMatch(new RegExp(`^-ERR ${message}`));
    expect(run(source, 2)).toMatch(new RegExp(`^\\$.*\r\n.*${message}`));
  });

  it('charges a search for the distance that it covers', () => {
    const source = `local s, n = ('123456789,'):rep(2e4), 0
      for at = 1, #s, 10 do n = n + s:find(',', at, true) - at end return n`;
    expect(run(source, 1)).toContain(spent);
    expect(run(source, 2)).toBe(':180000\r\n');
  });
});

it('os.clock counts the work of a script, across its pauses', () => {
  const source = `local last = 0
    repeat local now = os.clock() assert(now >= last) last = now until now > 0.002
    return tostring(last)`;
  const vm = newVm();
  const reply = new ReplyEncoder();
  vm.run(vm.compile(source), { ...plainCall, budget: 1e6, pauseAfter: 5e4 }, reply);
  let pauses = 0;
  for (; vm.isPaused && pauses < 100; pauses++) vm.resume(reply);
  expect(pauses).toBeGreaterThan(1);
  expect(reply.take().toString()).toMatch(/\n0\.002\d*\r/);
  expect(run(source, 2, 1e6, vm)).toBe(run(source, 2, 1e6));
});

describe.each([1, 2] as const)('revision %i', (revision) => {
  it.each([
    ['local function f() coroutine.wrap(f)() end f()', 'C stack overflow'],
    [
      `local function f(n) return n == 0 and 0 or 1 + select(2, pcall(f, n - 1)) end return f(150)`,
      ':150',
    ],
    [
      `local function f() pcall(cjson.decode, ('['):rep(999)) string.gsub('a', 'a', f) end f()`,
      'C stack overflow',
    ],
    ['return table.remove({1}, 0/0)', '$-1\r\n'],
    ['local t = {1} table.insert(t, 0/0, 2) return t[0]', ':2\r\n'],
    [`return tostring(tonumber(('f'):rep(1e6), 16))`, '1.844674407371e+19'],
    [`return tonumber('1' .. (' '):rep(2e5) .. '1', 16)`, '$-1\r\n'],
    [`local s = ('x'):rep(2e4) return #s:gsub('.', s)`, '-ERR'],
    [`return #('%#.99g'):format(1.2345e-4)`, ':104\r\n'],
    [
      `string.rep('', 1/0) pcall(function() while true do table.insert({}, -2e6, 1) error() end end) return 1`,
      ':1',
    ],
    [
      `return #loadstring('return [' .. ('='):rep(1e5) .. '[a]' .. ('='):rep(1e5) .. ']')()`,
      ':1\r\n',
    ],
    [
      `local n = 0 return load(function() collectgarbage() n = n + 1 return ({'return ', '7'})[n] end)()`,
      ':7\r\n',
    ],
  ])('ends %s', (source, reply) => {
    expect(run(source, revision, 20_000_000)).toContain(reply);
  });

  it('replaces captures alike whether or not the memory grows meanwhile', () => {
    const source = `local a, b = ('x'):rep(7e6), ('x'):rep(1e6) .. 'y'
      return select(2, (b .. b .. b):gsub('(x+)y', '%1'))`;
    const vm = newVm();
    expect([run(source, revision, 1e9, vm), run(source, revision, 1e9, vm)]).toEqual([
      ':3\r\n',
      ':3\r\n',
    ]);
  });
});

describe('the second revision charges for', () => {
  it.each([
    ['the compiler', `loadstring('return ' .. ('a or '):rep(2e4) .. 'a')`],
    ['keys that collide', `local t = {} for i = 1, 2e4 do t[2^52 + i * (2^32 - 1)] = 1 end`],
    [
      'variable arguments',
      `local function f(...) for i = 1, 1e4 do local t = select('#', ...) end end f(unpack({}, 1, 7000))`,
    ],
    ['a search for a long text', `('a'):rep(1e6):find(('a'):rep(1e4) .. 'b', 1, true)`],
    [
      'one string that a result holds many times',
      `local s, t = ('x'):rep(1e6), {} for i = 1, 1e3 do t[i] = s end return t`,
    ],
  ])('%s', (_, source) => {
    expect(run(`local _ = 0; ${source}`, 2)).toContain(spent);
  });
});

describe('the third revision answers as Redis 8.8, and the second keeps its result', () => {
  it.each([
    [`getmetatable('').x = 1 return 1`, ':1', 'readonly table'],
    [`return type(cjson.decode_array_with_array_mt)`, 'nil', 'function'],
    [`return type(cjson.new().decode_array_with_array_mt)`, 'nil', 'function'],
    [`return cjson.encode(setmetatable({}, {__is_cjson_array = true}))`, '{}', '[]'],
  ])('%s', (source, second, third) => {
    expect(run(source, 3)).toContain(third);
    expect(run(source, 2)).toContain(second);
  });
});

describe('the fourth revision answers as Redis, and the third keeps its result', () => {
  it.each([
    ['kept', 3, 'a nil value'],
    ['kept', 4, 'can only be called on FUNCTION LOAD command'],
    ['redis', 4, 'a nil value'],
  ] as const)('a function calls %s.register_function in %i', (table, revision, error) => {
    const source = `local kept = redis
      redis.register_function('f', function() ${table}.register_function('g', type) end)`;
    const reply = new ReplyEncoder();
    const library = shared.loadLibrary(source, revision);
    shared.callFunction(library, { ...plainCall, name: 'f', revision }, reply);
    expect(reply.take().toString()).toContain(error);
  });

  it.each([
    [3, '=5\r\nm:x\r\n'],
    [4, '=5\r\nm  :x\r\n'],
  ] as const)('a verbatim string has a short format in %i', (revision, encoded) => {
    const reply = new ReplyEncoder();
    reply.protocol = 3;
    const script = shared.compile(`return {verbatim_string = {format = 'm', string = 'x'}}`);
    shared.run(script, { ...plainCall, revision }, reply);
    expect(reply.take().toString()).toBe(encoded);
  });
});

it.each([
  `return {1, {}, {'a', {ok = 'inner'}}}`,
  `return {1, 2, err = 'one field'}`,
  `return {1, a = 1, b = 2, ok = 'among others'}`,
  `local t = {1, ok = 'gone'} t.ok = nil return t`,
  `return {[1] = 'in the hash part'}`,
])('the fourth revision tells arrays from other tables as the third does: %s', (source) => {
  expect(run(source, 4)).toBe(run(source, 3));
});

describe('the sixth revision converts numbers as Redis, and the fifth keeps its result', () => {
  it.each([
    ['cjson.encode(2.3283064365386963e-10)', '2.3283064365387e-1', '2.3283064365387e-10'],
    ['cjson.encode(123456789012345678901)', '1.2345678901235e+2', '1.2345678901235e+20'],
    [`('%g'):format(1.23456e100)`, '1.23456e+1', '1.23456e+100'],
    ['select(2, pcall(cjson.encode, {[2^32] = 1}))', 'sparse array', '{"4294967296":1}'],
    [`cjson.decode('0x1.8p2000')`, 'nan', 'inf'],
    ['#cmsgpack.pack(-2^63)', '5', '9'],
  ])('%s', (expression, fifth, sixth) => {
    const source = `return tostring(${expression})`;
    expect(run(source, 5)).toContain(fifth);
    expect(run(source, 5)).not.toBe(run(source, 6));
    expect(run(source, 6)).toBe(`$${sixth.length}\r\n${sixth}\r\n`);
  });

  it.each([
    [5, '-0'],
    [6, '0'],
  ] as const)('revision %i passes a negated zero to a command as %s', (revision, text) => {
    const script = shared.compile(`local x = 0 return redis.call('ECHO', -x)`);
    const reply = new ReplyEncoder();
    shared.run(script, { ...plainCall, host: echoingHost, revision }, reply);
    expect(reply.take().toString()).toBe(`$${text.length}\r\n${text}\r\n`);
  });
});
