import { afterEach, describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';
import { replyLate } from './late-replies.ts';
import type { SessionCommand } from './session-command.ts';

const retryCodes = ['CLUSTERDOWN', 'LOADING', 'TRYAGAIN'];

let server: MemoryServer;
afterEach(() => server.stop());

const codesOf = (plain: unknown): unknown => {
  if (plain instanceof ErrorReply) return plain.line.split(' ')[0];
  return Array.isArray(plain) ? plain.map(codesOf) : plain;
};

/** Lets ECHO run like this, and returns a way to send a pipeline. Errors become their codes. */
async function withEcho(run: SessionCommand['run']) {
  server = await MemoryServer.start();
  const echo = server.redis.context.commands.find('echo') as { session: SessionCommand };
  echo.session = { ...echo.session, run };
  const client = await server.connect();
  // The first command of a node waits for its users.
  await client.command('GET', 'n');
  return async (...lines: readonly string[]) =>
    (await client.pipeline(lines.map((line) => line.split(' ')))).map(plainReply).map(codesOf);
}

const fail: SessionCommand['run'] = (_session, [, code]) => {
  throw new CommandError(`${code} Not now`);
};

describe('the reply of EXEC', () => {
  const failLate: SessionCommand['run'] = (session, [, code]) =>
    replyLate(
      session,
      Promise.resolve(() => session.reply.error(`${code} Not now`)),
    );

  it.each([fail, failLate])('has no code that says that nothing ran (%#)', async (run) => {
    const send = await withEcho(run);
    const replies = await send(
      'MULTI',
      'INCR n',
      ...retryCodes.map((one) => `ECHO ${one}`),
      'EXEC',
    );
    expect(replies.at(-1)).toEqual([1, ...retryCodes.map(() => 'UNAVAILABLE')]);
  });
});

describe('a code that makes clients repeat a pipeline', () => {
  it.each(retryCodes)('stays if the command is alone: %s', async (code) => {
    const send = await withEcho(fail);
    await send('INCR n');
    expect(await send(`ECHO ${code}`)).toEqual([code]);
  });

  it('stays before reads, and behind the first reply', async () => {
    const send = await withEcho(fail);
    expect(await send('ECHO CLUSTERDOWN', 'GET n')).toEqual(['CLUSTERDOWN', null]);
    expect(await send('INCR n', 'ECHO CLUSTERDOWN')).toEqual([1, 'CLUSTERDOWN']);
  });

  it.each(['CLUSTERDOWN', 'TRYAGAIN'])(
    'is not the first reply before a write: %s',
    async (code) => {
      const send = await withEcho(fail);
      expect(await send(`ECHO ${code}`, 'INCR n')).toEqual(['UNAVAILABLE', 1]);
      expect((await send(`ECHO ${code}`, 'MULTI', 'INCR n', 'EXEC'))[0]).toBe('UNAVAILABLE');
    },
  );

  it('stays if it is the result of a script', async () => {
    const send = await withEcho(fail);
    const script = String.raw`EVAL return{err='TRYAGAIN\32mine'} 0`;
    expect(await send(script, 'INCR n')).toEqual(['TRYAGAIN', 1]);
  });
});

describe('LOADING', () => {
  it('follows no write of its pipeline', async () => {
    const send = await withEcho(fail);
    expect(await send('INCR n', 'ECHO LOADING')).toEqual([1, 'UNAVAILABLE']);
  });

  it('is followed by no write of its pipeline, and by those of the next', async () => {
    const send = await withEcho(fail);
    const replies = await send('PING', 'ECHO LOADING', 'INCR n', 'MULTI', 'INCR n', 'EXEC');
    expect(replies).toEqual(['PONG', 'LOADING', 'CLUSTERDOWN', 'OK', 'QUEUED', 'EXECABORT']);
    expect(await send('INCR n')).toEqual([1]);
  });
});
