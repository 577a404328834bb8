import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';

// `touched-keys.slow.spec.ts` in access-control tests every data command. The commands of the
// server wrap those, or name keys themselves.
const passOn = 'return redis.call(unpack(ARGV))';
const library = `#!lua name=l
  redis.register_function('f', function(_, ARGV) ${passOn} end)`;
const sort = ['SORT', 'ok:l', 'STORE', 'BY', 'STORE', 'secret'];

let server: MemoryServer;
let admin: RespClient;
let client: RespClient;

beforeEach(async () => {
  server = await MemoryServer.start();
  admin = await server.connect();
  client = await server.connect();
  await admin.pipeline([
    ['SET', 'secret', 's'],
    ['JSON.SET', 'MEMORY', '$', '1'],
    ['RPUSH', 'ok:l', '2', '1'],
    ['FUNCTION', 'LOAD', library],
    ['ACL', 'SETUSER', 'u', 'on', 'nopass', '+@all', '~ok:*', '~BY'],
  ]);
  await client.command('AUTH', 'u', 'x');
});

afterEach(async () => {
  await Promise.all([admin.close(), client.close()]);
  await server.stop();
});

describe('a user without the permission for a key', () => {
  it('reaches it through no command of the server', async () => {
    const calls = [
      sort,
      ['ONCE', 'token', ...sort],
      ['EVAL', passOn, '0', ...sort],
      ['FCALL', 'f', '0', ...sort],
      ['EVAL_RO', passOn, '0', 'JSON.DEBUG', 'MEMORY', 'MEMORY'],
      ['EVAL', 'return 1', '1', 'secret'],
      ['JSON.DEBUG', 'MEMORY', 'MEMORY'],
      ['MEMORY', 'USAGE', 'secret', 'SAMPLES', '1'],
      ['WATCH', 'ok:l', 'secret'],
    ];
    for (const call of calls) {
      const reply = await client.command(...call);
      expect([call, reply.type === 'error' && reply.line]).toEqual([
        call,
        expect.stringContaining('No permissions to access a key'),
      ]);
    }
    expect(plainReply(await admin.command('GET', 'secret'))).toBe('s');
    expect(plainReply(await admin.command('COMMAND', 'GETKEYS', ...sort))).toEqual([
      'ok:l',
      'secret',
    ]);
  });

  it('does not reach it through a pattern that was queued while it had all keys', async () => {
    await admin.command('ACL', 'SETUSER', 'u', 'allkeys');
    await client.pipeline([['MULTI'], ['SORT', 'ok:l', 'GET', 'secre*']]);
    await admin.command('ACL', 'SETUSER', 'u', 'resetkeys', '~ok:*');
    expect(await client.command('EXEC')).toMatchObject({
      items: [{ line: 'ERR GET option of SORT denied due to insufficient ACL permissions.' }],
    });
  });
});
