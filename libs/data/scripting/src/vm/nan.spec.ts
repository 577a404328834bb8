import { describe, expect, it } from '@jest/globals';
import { ReplyEncoder, textOf } from '@kiwi/resp-protocol';
import { loadLua } from '../node/load-lua.ts';
import type { ScriptHost } from '../runtime/script-host.ts';
import { plainCall } from '../testing/extreme-calls.ts';
import type { LuaRevision } from './script-call.ts';
import { ScriptVm } from './script-vm.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });

/** Processors differ as these NaNs do: in the sign, the payload, and whether they signal. */
const nans = String.raw`0/0, -(0/0), struct.unpack('>d', '\127\248\1\2\3\4\5\6'),
  struct.unpack('>d', '\255\240\0\0\0\0\0\9'), (cmsgpack.unpack('\202\127\192\0\7'))`;

/** The different outcomes of code that uses each NaN as `n`: its reply, and then its work. */
function outcomes(code: string, revision: LuaRevision = 4): string[] {
  const script = vm.compile(`local n = ({${nans}})[redis.call('which')] ${code}`);
  const all = [1, 2, 3, 4, 5].map((which) => {
    const reply = new ReplyEncoder();
    const host: ScriptHost = { ...plainCall.host, call: (_, answer) => answer.integer(which) };
    const units = vm.run(script, { ...plainCall, budget: 1e8, host, revision }, reply);
    return `${textOf(reply.take())}${units}`;
  });
  return [...new Set(all)];
}

const searching = (search: string): string => `local t = {} for i = 1, 500 do t[i / 7] = i end
  for i = 1, 5000 do ${search} end return 'done'`;

describe('all NaNs have the same result and cost', () => {
  it.each([
    ['return tostring(n)', '$3\r\nnan'],
    [`return n .. '|' .. n .. n`, 'nan|nannan'],
    ['return table.concat({n, 1}, n)', 'nannan1'],
    [`return ('%s %q'):format(n, n)`, 'nan "nan"'],
    [`return (('a'):gsub('a', n))`, 'nan'],
    ['return string.len(n)', ':3'],
    ['error(n)', 'nan'],
    [`return struct.pack('>df', n, n)`, '\x7f\xf8\0\0\0\0\0\0\x7f\xc0\0\0'],
    ['return cmsgpack.pack(n)', '\xcb\x7f\xf8\0\0\0\0\0\0'],
    [searching('local _ = t[n]'), 'done'],
    [searching('pcall(rawset, t, n, 1)'), 'done'],
    [searching('pcall(next, t, n)'), 'done'],
  ])('from the fourth revision on: %s', (code, result) => {
    expect(outcomes(code)).toEqual([expect.stringContaining(result)]);
    expect(outcomes(code, 3).length).toBeGreaterThan(1);
  });

  it.each(['math', 'bit', 'string', 'table', 'cjson', 'cmsgpack', 'struct'])('in %s', (library) => {
    const code = `local r = {} for _, f in pairs(${library}) do
        for _, args in ipairs({{n}, {n, n}, {n, 0}, {1, n}, {'i8', n}, {'%x%d%g', n, n, n}, {{n}}}) do
          r[#r + 1] = cmsgpack.pack(pcall(f, unpack(args)))
        end
      end return {r, n, {double = n}}`;
    expect(outcomes(code)).toEqual([expect.stringMatching(/^\*3/)]);
  });
});
