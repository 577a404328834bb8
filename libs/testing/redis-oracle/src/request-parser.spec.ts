import { afterAll, describe, expect, it } from '@jest/globals';
import { connect } from 'node:net';
import * as fc from 'fast-check';
import { Recording } from '@kiwi/redis-recording';
import { ProtocolError, ReplyEncoder, RequestParser } from '@kiwi/resp-protocol';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';

/** Everything the server sends until it closes the connection. */
function answerUntilClosed(port: number, bytes: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    let answer = '';
    const socket = connect({ port, host: '127.0.0.1' }, () => socket.write(bytes));
    socket.setTimeout(120_000, () =>
      socket.destroy(new Error('the server neither answered nor closed')),
    );
    socket.on('data', (chunk) => (answer += chunk.toString('latin1')));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // A server that closes with unread input resets the connection. Its reply has been read by
      // then.
      if (error.code !== 'ECONNRESET' && error.code !== 'EPIPE') reject(error);
    });
    socket.on('close', () => resolve(answer));
  });
}

/**
 * The output of a server with this parser before it closes the connection: `+PONG` for each
 * command, then the error.
 */
function ownAnswer(bytes: Buffer, authenticated = true): string {
  const parser = new RequestParser();
  parser.authenticated = authenticated;
  const reply = new ReplyEncoder();
  parser.feed(bytes);
  try {
    while (parser.next() !== null) reply.simple('PONG');
    throw new Error('no fault');
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    reply.error(`ERR ${error.message}`);
  }
  return reply.take() as string;
}

const malformed = [
  '*abc\r\n',
  '*\r\n',
  '*01\r\n',
  '*-0\r\n',
  '*+1\r\n',
  '* 1\r\n',
  '*1 \r\n',
  '*2147483648\r\n',
  '*9223372036854775808\r\n',
  '*-9223372036854775809\r\n',
  `*${'1'.repeat(70_000)}`,
  '*1\r\nPING\r\n',
  '*1\r\n\r\n',
  '*1\r\n*1\r\n',
  '*1\r\n:1\r\n',
  '*2\r\n$4\r\nPING\r\n\xff1\r\n',
  '*1\r\n$-1\r\n',
  '*1\r\n$\r\n',
  '*1\r\n$x\r\n',
  '*1\r\n$04\r\n',
  '*1\r\n$536870913\r\n',
  '*1\r\n$99999999999999999999\r\n',
  `*1\r\n$${'1'.repeat(70_000)}`,
  `*1\r\n${'x'.repeat(70_000)}`,
  'x'.repeat(70_000),
  'ping "\r\n',
  "ping 'a\n",
  'ping "a"b\r\n',
  "ping 'a'b\r\n",
  'PING\r\n*1\r\n$4\r\nPING\r\n*0\r\n\r\n*-5\r\n*x\r\n',
  '*1\r\n$4\r\nPINGxx*1\rx$4\rxPING\r\n*y\r\n',
];

const unauthenticated = [
  '*11\r\n',
  '*2147483648\r\n',
  '*10\r\n$16385\r\n',
  '*1\r\n$536870913\r\n',
  '*1\r\n$-1\r\n',
];

async function answersUntilClosed(port: number, texts: readonly string[]): Promise<string[][]> {
  const answers: string[][] = [];
  for (const text of texts) answers.push([text, await answerUntilClosed(port, Buffer.from(text))]);
  return answers;
}

// This spec is not beside the parser, because the library of recordings depends on that.
describe('RequestParser, compared with a recording of redis-server', () => {
  const recording = new Recording(new URL('../recordings/', import.meta.url), 'Request parser', {
    redis: { program: 'redis-server', release: '7.0' },
  });
  afterAll(() => recording.close());

  it.each([...malformed.entries()])(
    '%i: reports the same error for malformed input',
    async (i, text) => {
      const bytes = Buffer.from(text, 'latin1');
      expect(ownAnswer(bytes)).toBe(
        await recording.checkedAnswerTo(`malformed ${i}`, text, ({ port }) =>
          answerUntilClosed(port, bytes),
        ),
      );
    },
  );

  it('splits inline arguments in the same way', async () => {
    const unit = fc.constantFrom('a', '"', "'", '\\', 'x', '4', 'F', ' ', '\t', '\v', 'n', '\xe9');
    const lines = [
      ...(await fc.sample(fc.string({ unit, maxLength: 12 }), { numRuns: 1500, seed: 1 })),
      String.raw`"\n\r\t\b\a\x00\xff\q" 'it\'s' a"b c"`,
    ];
    const requestOf = (line: string) => Buffer.from(`EVAL "return ARGV" 0 ${line}\r\n`, 'latin1');
    const ours = lines.flatMap((line): [string, unknown][] => {
      const parser = new RequestParser();
      parser.feed(requestOf(line));
      try {
        return [[line, (parser.next() as string[]).slice(3)]];
      } catch {
        return [];
      }
    });
    expect(ours.length).toBeGreaterThan(300);
    await recording.expectSame('inline arguments', ours, async ({ port }) => {
      const client = await RespClient.connect({ port });
      const theirs: typeof ours = [];
      for (const [line] of ours) {
        client.write(requestOf(line));
        theirs.push([line, plainReply(await client.receive())]);
      }
      await client.close();
      return theirs;
    });
  });

  it('finds the same quotes unbalanced', async () => {
    const unit = fc.constantFrom('a', '"', "'", '\\', ' ', 'x');
    const lines = await fc.sample(fc.string({ unit, maxLength: 8 }), { numRuns: 600, seed: 2 });
    const unbalanced = lines.filter((line) => {
      const parser = new RequestParser();
      parser.feed(Buffer.from(`PING ${line}\r\n`));
      try {
        return parser.next() === null;
      } catch {
        return true;
      }
    });
    expect(unbalanced.length).toBeGreaterThan(100);
    const texts = unbalanced.slice(0, 100).map((line) => `PING ${line}\r\n`);
    const ours = texts.map((text) => [text, ownAnswer(Buffer.from(text))]);
    await recording.expectSame('quotes', ours, ({ port }) => answersUntilClosed(port, texts));
  });

  it('has the same limits for unauthenticated clients', async () => {
    const theirs = await recording.checkedAnswerTo('limits', unauthenticated, async (redis) => {
      await (await redis.connect(2)).raw(['CONFIG', 'SET', 'requirepass', 'secret']);
      return answersUntilClosed(redis.port, unauthenticated);
    });
    expect(unauthenticated.map((text) => [text, ownAnswer(Buffer.from(text), false)])).toEqual(
      theirs,
    );
  });
});
