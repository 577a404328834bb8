import { NullReply } from '@kiwi/resp-protocol';
import type { ScriptHost } from '../runtime/script-host.ts';
import type { ScriptCall } from '../vm/script-call.ts';
import type { ScriptVm } from '../vm/script-vm.ts';

const numbers = (
  '0/0 -(0/0) 1/0 -1/0 0 1 2 3 -1 -2 0.5 -1.5 10 16 36 99 255 7999 1e5 1e8 2^31-1 2^31 -2^31 ' +
  '-2^31-1 2^32 2^32+1 2^53 2^63 -2^63 2^64 1e308 -1e308 5e-324 1.2345e-4'
).split(' ');

/** As format strings, patterns, JSON, MessagePack, code and options. */
const texts = String.raw`'' 'a' 'abc' '1' '0x' 'nan' '1e999' '\0' '%' '%%' '%1%1' '%0' '%s%s' '%q'
  '%d' '%c' '%x' '%99.99f' '%#.99g' '%.99e' '.' '.-' '(.*)' '()' '[' '[^%z]*' '%b()' '%f[%w]' '(.)%1'
  'B' 'd' 'i32' 's' 'Bc0' 'dc0' 'c2147483647' '!8i3d' 'step' 'count' 'collect' 'stop' 'on' '#' 'PING'
  '[1e999,nan,0x1p9999]' '{"a":"\\ud800"}' '\221\255\255\255\255' '\129\203\255\248\0\0\0\0\0\0\1'
  R('x',3e4) R('f',3e4) R('9',3e4) '1'..R('\32',3e4)..'1' R('%%',2e4) R('%0',1e4) R('%s',1e4) R('\n',3e4)
  R('a?',300) R('.-',30)..'!' R('(',300) R('()',32) R('[%a]',1e4) R('[',3e4) R('{"a":',1e4) R('\145',7e3)..'\1'
  R('\129\1',5e3) '"'..R('\\n',2e4)..'"' R('i',3e4) 'return\32'..R('a\32or\32',5e3)..'a' '['..R('=',3e4)..'['
  R('x',3e4)..'y' R('x',2e6)`.split(/\s+/);

const others = [
  ...['nil', 'true', 'false', 'cjson.null', '_G', '{}', '{1,2,3}', '{0/0,1/0}', "{'a',{}}"],
  ...['{[2^31-1]=1}', '{[1e308]=1,[-1]=2}', 'list(5e3,1)', "list(300,R('x',3e4))", 'deep(2e3)'],
  ...['wide()', 'cycle()', "{err=R('\\n',3e4)}", 'pcall', 'string.rep', 'math.random', 'again'],
  ...['function() return true end', "function() return R('x',3e4) end", 'coroutine.yield'],
  ...['function() while true do end end', 'coroutine.create(again)', 'unpack(list(7900,1))'],
  'setmetatable({},{__index=again,__tostring=again,__lt=again,__call=again})',
];

/** Defines the helpers of the arguments above, and `f`, the function under test. */
const prelude = `local R, f = string.rep
  local function list(n, v) local t = {} for i = 1, n do t[i] = v end return t end
  local function deep(n) local t = {} for i = 1, n do t = {t} end return t end
  local function wide() local t = {} for i = 1, 15 do t = {t, t, t, t} end return t end
  local function cycle() local t = {} t[1] = t t.map = t return t end
  local function again(...) local r = f('a', 'a', again) return r end`;

const lister = `local names = {}
  for name, value in pairs(_G) do
    if type(value) == 'function' then names[#names + 1] = name
    elseif type(value) == 'table' and name ~= '_G' then
      for field, one in pairs(value) do
        if type(one) == 'function' then names[#names + 1] = name .. '.' .. field end
      end
    end
  end
  table.sort(names) redis.call(unpack(names))`;

/** Settings whose extreme values matter only to a later call, and results that are called. */
const sequels = `if type(r[2]) == 'function' then pcall(r[2]) end
  pcall(cjson.encode, {1.5, {[9] = 1}})`;

const echo: ScriptHost = {
  call: (args, reply) => reply.bulk(args.at(-1) as string),
  isAllowed: () => true,
  log: () => undefined,
};

export const plainCall: ScriptCall = {
  keys: [],
  args: [],
  host: echo,
  budget: 1_000_000,
  seed: 1,
  name: 'extreme',
};

/** The names of all functions that a script can call, as the script finds them. */
export function functionNames(vm: ScriptVm): readonly string[] {
  let names: readonly string[] = [];
  const call: ScriptHost['call'] = (args, reply) => {
    names = args;
    reply.ok();
  };
  vm.run(vm.compile(lister), { ...plainCall, host: { ...echo, call } }, new NullReply());
  return names;
}

/** An endless series of scripts. Each calls one function with extreme arguments. */
export function* extremeCalls(names: readonly string[], seed: number): Generator<string, never> {
  let state = seed;
  const pick = <T>(values: readonly T[]): T => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return values[Math.floor((state / 2 ** 32) * values.length)] as T;
  };
  for (;;) {
    const name = pick(names);
    // Most calls should get past the check of their first argument.
    const usual = /^(?:math|bit)\./.test(name)
      ? numbers
      : /^table|unpack$/.test(name)
        ? others
        : texts;
    const kinds = [texts, numbers, numbers, others];
    const args = Array.from({ length: pick([1, 2, 2, 3, 3, 4]) }, (_, i) =>
      pick(i === 0 ? pick([usual, usual, usual, texts, numbers, others]) : pick(kinds)),
    );
    yield `${prelude} f = ${name}\nlocal r = {pcall(f, ${args.join(', ')})}\n${sequels} return r`;
  }
}

/** Answers every command with its first argument. */
export const echoingHost: ScriptHost = {
  ...plainCall.host,
  call: ([, text = ''], reply) => reply.bulk(text),
};
