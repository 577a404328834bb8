import { expect, it } from '@jest/globals';
import { loadLua } from '../node/load-lua.ts';
import { creditAddress } from '../wasm/credit.ts';
import { LuaMachine } from './lua-machine.ts';
import { firstVariable } from './lua-module.ts';

const source = `
  local t = {}
  for i = 1, 3000 do
    t[i] = tostring(i / 7) .. string.format('%5.2f %x %q %s', i, i, 'a', tostring({}))
  end
  for i = 1, 100 do pcall(error, {}) pcall(string.rep) end
  table.sort(t)
  local yields = coroutine.wrap(function() for i = 1, 9 do coroutine.yield(i) end end)
  collectgarbage()
  return table.concat(t, ',', 1, 9), math.sin(2), tonumber('0x1p4'), yields(), loadstring('x y')`;

it('never writes to its constants, so memory images leave them out', () => {
  const machine = new LuaMachine(loadLua(), [], {
    interval: 1000,
    onInterval: () => undefined,
    onHostCall: () => undefined,
    onError: () => undefined,
    onBytes: () => undefined,
    onRounds: () => undefined,
    onQuestion: () => 0,
    onOutOfMemory: () => {
      throw new Error('not enough memory');
    },
  });
  const { api, state } = machine;
  const constants = (): string =>
    machine.bytes.toString('latin1', creditAddress + 4, firstVariable);
  const before = constants();
  machine.pushText(state, source);
  const address = machine.addressOf(state, -1);
  expect(api.luaL_loadbuffer(state, address, source.length, machine.scratchText('=spec'))).toBe(0);
  const status = api.lua_pcall(state, 0, 1, 0);
  expect([status, machine.text(state, -1)]).toEqual([0, expect.stringMatching(/^\d.*,/)]);
  expect(constants() === before).toBe(true);
});
