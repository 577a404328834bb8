import { expect, it } from '@jest/globals';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { describeWithRecording, dialogue } from '../../testing/recorded-redis.ts';

const library = `#!lua name=long
  redis.register_function('forever', function() while true do end end)`;

// Some tenths of a second. In the middle, it has written.
const writing = `redis.call('INCR', 'a') for i = 1, 60000000 do end return redis.call('GET', 'a')`;

describeWithRecording('a long script', {}, ({ expectSame }) => {
  /** What both servers reply to a call, and to the commands of another client meanwhile. */
  async function replies(
    port: number,
    call: readonly string[],
    commands: readonly (readonly string[])[],
  ): Promise<string[]> {
    const caller = await RespClient.connect({ port });
    const other = await RespClient.connect({ port });
    await other.command('CONFIG', 'SET', 'busy-reply-threshold', '20');
    await other.command('FUNCTION', 'LOAD', 'REPLACE', library);
    await other.command('SET', 'a', '1');
    const raw = async (client: RespClient, args: readonly string[]): Promise<string> =>
      `${args.join(' ')}: ${(await client.raw(args)).toString()}`;
    const result = raw(caller, call);
    const found: string[] = [];
    while (!/BUSY/.test((await other.raw(['PING'])).toString()));
    for (const args of commands) found.push(await raw(other, args));
    found.push(await result, await raw(other, ['GET', 'a']));
    await Promise.all([caller.close(), other.close()]);
    return found.map((reply) => reply.replace(/(duration_ms\r\n:)\d+/, '$1'));
  }

  it.each([
    [
      'that only reads can be killed',
      ['EVAL', 'while true do end', '0'],
      [
        ...[['GET', 'a'], ['SET', 'a', '2'], ['INFO'], ['SCRIPT', 'EXISTS', 'x'], ['AUTH', 'x']],
        ...[['MULTI'], ['GET', 'a'], ['EXEC'], ['EXEC'], ['MULTI'], ['DISCARD']],
        ...[
          ['EVAL', 'return 1', '0'],
          ['FUNCTION', 'STATS'],
          ['FUNCTION', 'KILL'],
        ],
        ['SCRIPT', 'KILL'],
      ],
    ],
    [
      'of a library is killed by FUNCTION KILL',
      ['FCALL', 'forever', '1', 'k', 'x'],
      [
        ['GET', 'a'],
        ['FUNCTION', 'STATS'],
        ['SCRIPT', 'KILL'],
        ['FUNCTION', 'KILL'],
      ],
    ],
    ['of EVAL_RO can be killed', ['EVAL_RO', 'while true do end', '0'], [['SCRIPT', 'KILL']]],
  ])('%s', async (_, call, commands) => {
    await expectSame((_client, port) => replies(port, call, commands));
  });

  // It races with the end of the script, so it is not among the tests that run everywhere.
  needs(it, 'redis-server-7.2')('that has written cannot be killed', async () => {
    await expectSame((_client, port) =>
      replies(port, ['EVAL', writing, '0'], [['SCRIPT', 'KILL']]),
    );
  });

  it('that only reads keeps its place among the commands of its client', async () => {
    const reading = ['EVAL_RO', `for i = 1, 5000000 do end return redis.call('GET', 'a')`, '0'];
    await expectSame(async (client) => {
      const first = [['SET', 'a', '1'], ['GET', 'a'], reading, ['GET', 'a'], reading];
      const replies = first.map((command) => client.raw(command));
      // The others arrive in later turns of the event loop.
      for (const command of [['GET', 'a'], reading, ['INCR', 'a'], reading, ['GET', 'a']]) {
        await new Promise((resolve) => setTimeout(resolve, 3));
        replies.push(client.raw(command));
      }
      return (await Promise.all(replies)).join('');
    });
  });

  it('leaves nothing to kill', async () => {
    const seen = await expectSame((client) => dialogue(client, ['SCRIPT KILL', 'FUNCTION KILL']));
    for (const line of seen) expect(line).toContain('-NOTBUSY No scripts in execution right now.');
  });
});
