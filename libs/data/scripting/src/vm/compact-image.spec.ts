import { expect, it } from '@jest/globals';
import { ReplyEncoder, writeBulkBytes } from '@kiwi/resp-protocol';
import { imageBytes } from '../lua/lua-memory.ts';
import { loadLua } from '../node/load-lua.ts';
import type { ScriptHost } from '../runtime/script-host.ts';
import { plainCall } from '../testing/extreme-calls.ts';
import type { LuaRevision } from './script-call.ts';
import { ScriptVm } from './script-vm.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
const comment = `--${'-'.repeat(40_000)}\n`;

const echoOfBytes: ScriptHost = {
  ...plainCall.host,
  call(args, reply) {
    const bytes = Buffer.from(`<${args.at(-1)}>`, 'latin1');
    writeBulkBytes(reply, new DataView(bytes.buffer, bytes.byteOffset), 1, bytes.length - 1);
  },
};

function run(source: string, revision: LuaRevision, host = plainCall.host): [string, number] {
  const reply = new ReplyEncoder();
  const call = { ...plainCall, budget: 100_000_000, revision, host };
  const units = vm.run(vm.compile(source, revision), call, reply);
  return [reply.take().toString().split('\r\n').at(-2) as string, units];
}

const probe = `${comment}local t, order = {}, ''
  for i, n in ipairs({0, 7, 9, 124, 125, 600, 2^20 + 1}) do
    local text = ('x'):rep(n)
    assert(redis.call('ECHO', text) == text)
    t[cmsgpack.unpack(cmsgpack.pack(cjson.decode(cjson.encode({n, 'a "b"', 2^40}))))] = i
  end
  for _, i in pairs(t) do order = order .. i end
  return {1, {2, nil, 3}, order .. ' ' .. gcinfo() .. ' ' .. tostring({})}`;

// The rows before the fifth revision are results of release 1.1.
it.each([
  [1, '3427651 1045 table: 0x418938', 1404978],
  [2, '3427651 1045 table: 0x418938', 2518925],
  [3, '3427651 1045 table: 0x418938', 2518925],
  [4, '3427651 1045 table: 0x418938', 2518925],
  [5, '4167352 1046 table: 0x40dde0', 2517556],
] as const)('revision %i keeps its order, memory, addresses and work', (revision, text, units) => {
  expect(run(probe, revision)).toEqual([text, units]);
  expect(run(probe, revision, echoOfBytes)).toEqual([text, units]);
});

it('the image of a script has no hole where its source was', () => {
  expect(imageBytes(vm.compile(probe, 4).image)).toBeGreaterThan(comment.length);
  expect(imageBytes(vm.compile(probe, 5).image)).toBeLessThan(comment.length);
});

it('errors keep their lines and the names of variables', () => {
  const [error] = run(`${comment}local job\nreturn (function() return job.id end)()`, 5);
  expect(error).toContain("user_script:3: attempt to index upvalue 'job'");
});

it('a script whose bytecode is too large to reload still runs', () => {
  expect(run(`local n = 0 ${'n=n+1 '.repeat(140_000)} return n`, 5)[0]).toBe(':140000');
});

it('the fifth revision refuses bytecode as a script', () => {
  let code = '';
  const call: ScriptHost['call'] = (args, reply) => {
    code = args[0] as string;
    reply.ok();
  };
  run('redis.call(string.dump(function() return 7 end))', 5, { ...plainCall.host, call });
  expect(run(code, 4)[0]).toBe(':7');
  expect(() => run(code, 5)).toThrow("user_script:1: unexpected symbol near 'char(27)'");
});

it('commands get the right texts when similar ones share a slot of the cache', () => {
  const source = String.raw`for _, n in ipairs({0, 1, 2, 3, 121, 122, 123}) do
      for i = 0, 2047 do
        local text = ('\0'):rep(n) .. string.char(math.floor(i / 256), i % 256)
        assert(redis.call(text) == text and redis.call('') == '')
      end
    end
    return 'same'`;
  expect(run(source, 5)[0]).toBe('same');
});
