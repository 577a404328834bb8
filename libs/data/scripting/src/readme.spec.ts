import { expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { ScriptVm, sha1 } from './index.ts';
import { loadLua } from './node/load-lua.ts';

it('runs the example of the README', () => {
  const vm = new ScriptVm({ module: loadLua(), redisVersion: '7.2.4' });
  const source = `return redis.call('GET', KEYS[1]) .. ARGV[1]`;
  const script = vm.compile(source);
  const reply = new ReplyEncoder();
  vm.run(
    script,
    {
      keys: ['greeting'],
      args: ['!'],
      host: { call: (_, out) => out.bulk('hello'), isAllowed: () => true, log: () => undefined },
      budget: 10_000_000,
      seed: 1,
      name: sha1(source),
    },
    reply,
  );
  expect(reply.take().toString()).toBe('$6\r\nhello!\r\n');
});
