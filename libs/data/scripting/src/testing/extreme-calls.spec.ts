import { expect, it } from '@jest/globals';
import { NullReply } from '@kiwi/resp-protocol';
import { loadLua } from '../node/load-lua.ts';
import { ScriptVm } from '../vm/script-vm.ts';
import { extremeCalls, functionNames, plainCall } from './extreme-calls.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });

it('ends each call of a library function with extreme arguments with a result or a Lua error', () => {
  const names = functionNames(vm);
  expect(names).toEqual(expect.arrayContaining(['unpack', 'cjson.encode', 'table.remove']));
  const calls = extremeCalls(names, 1);
  const failures: string[] = [];
  for (let i = 0; i < 2000; i++) {
    const source = calls.next().value;
    const reply = new NullReply();
    reply.error = (line = ''): void => void (line.includes('Lua fail') && failures.push(source));
    const units = vm.run(vm.compile(source), { ...plainCall, budget: 50_000 }, reply);
    if (!Number.isFinite(units)) failures.push(source);
  }
  expect(failures).toEqual([]);
});
