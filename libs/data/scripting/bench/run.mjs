// Measures the script engine alone: npm run bench -- micro script. The host answers each command
// with the same value.
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { ScriptVm } from '../dist/index.js';

const value = 'v'.repeat(100);
const host = {
  call: (_, reply) => reply.bulk(value),
  isAllowed: () => true,
  log: () => undefined,
};

const sources = {
  'return 1': 'return 1',
  'one GET': "return redis.call('GET', KEYS[1])",
  '20 GETs': "local v for i = 1, 20 do v = redis.call('GET', KEYS[1]) end return v",
  'a loop of 1000': 'local n = 0 for i = 1, 1000 do n = n + i end return n',
  'a lock':
    "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) else return 0 end",
  'cjson, 1 kB': `local t = {} for i = 1, 50 do t[i] = {id = i, name = 'n' .. i} end
    return #cjson.encode(cjson.decode(cjson.encode(t)))`,
  '100 caught errors': "for i = 1, 100 do pcall(error, 'x') end return 1",
};

const operations = { 'a loop of 1000': 5_000, 'cjson, 1 kB': 500, '100 caught errors': 500 };

let shared = null;

export const cases = Object.entries(sources).map(([name, source]) => ({
  name,
  operations: operations[name] ?? 20_000,
  start() {
    shared ??= new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
    const vm = shared;
    const script = vm.compile(source, 5);
    const reply = new ReplyEncoder();
    return {
      round: (count) => {
        const calls = Array.from({ length: count }, (_, i) => ({
          keys: [Buffer.from(`string:${String(i).padStart(12, '0')}`).toString('latin1')],
          args: ['token'],
          host,
          budget: 10_000_000,
          seed: i,
          name: 'bench',
        }));
        return () => {
          for (const call of calls) {
            vm.run(script, call, reply);
            reply.take();
          }
        };
      },
    };
  },
}));
