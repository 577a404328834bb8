import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { FakePersistence } from '../../testing/fake-persistence.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';
import { describeWithRecording, dialogue } from '../../testing/recorded-redis.ts';

const data = [
  'SET text hello',
  'SET number 12345',
  'APPEND number 6',
  'SETRANGE long 200000 end',
  'SETRANGE long 65534 border',
  'SET expiring soon EX 1000',
  'RPUSH list a b c a',
  'SADD set x y z',
  'SADD integers 3 1 2',
  'ZADD zset 1 a 2.5 b -inf c inf d -0 j 17 k 1e300 e 0.1 f 1e-7 g 0.00001 h 123456789012345680 i 1e10 l -1e21 m 1234567.5 n',
  'HSET hash f v g w',
  'XADD stream 5-1 a 1 b 2',
  'XADD stream 6-0 c 3',
  'SELECT 3',
  'SET text hello',
  'SELECT 0',
];

const enabled = {
  kiwi: { settings: { enableDebugCommand: 'local' } },
  configuration: { 'enable-debug-command': 'yes' },
} as const;

describeWithRecording('DEBUG', enabled, ({ expectSame }) => {
  const compare = (...lines: string[]) =>
    expectSame((client) => dialogue(client, ['FLUSHALL', ...lines]));

  it('digests data as Redis does', async () => {
    const keys = 'text number expiring list set integers zset hash stream nosuch';
    const seen = await compare(
      ...data,
      `DEBUG DIGEST-VALUE ${keys}`,
      'DEBUG DIGEST',
      'SET text other',
      'DEBUG DIGEST',
    );
    expect(seen.at(-1)).not.toBe(seen.at(-3));
  });

  it('replies with values of all types, in both protocols', async () => {
    const forms = 'string integer double null array set map attrib bignum verbatim true false';
    const lines = forms.split(' ').map((form) => `DEBUG PROTOCOL ${form}`);
    await expectSame(async (client) => {
      const inResp2 = await dialogue(client, lines);
      await client.command('HELLO', '3');
      return [inResp2, await dialogue(client, lines)];
    });
  });

  it.each([
    'DEBUG ERROR x',
    'DEBUG ERROR',
    'DEBUG SET-ACTIVE-EXPIRE 0',
    'DEBUG SET-ACTIVE-EXPIRE 1',
    'DEBUG SET-ACTIVE-EXPIRE',
    'DEBUG NOSUCH',
    'DEBUG OBJECT',
    'DEBUG SLEEP',
    'DEBUG PROTOCOL nosuch',
  ])('%s is answered as in Redis', async (line) => {
    await compare(line);
  });

  it('runs in transactions, and sees their earlier writes', async () => {
    const lines = ['MULTI', 'SET k v', 'DEBUG DIGEST', 'SET k w', 'DEBUG DIGEST-VALUE k nosuch'];
    await compare(...lines, 'DEBUG SLEEP 0', 'DEBUG ERROR x', 'GET k', 'EXEC');
  });

  it('populates as Redis does, by the log', async () => {
    const lines = ['2500', '5 other 3', '2 long 20'].map((args) => `DEBUG POPULATE ${args}`);
    const seen = await compare('SET key:1 mine', ...lines, 'DBSIZE', 'DEBUG DIGEST');
    expect(seen).toContain('DBSIZE: :2507\r\n');
  });
});

describe('DEBUG', () => {
  const persistence = new FakePersistence();
  let server: MemoryServer;
  let kiwi: RespClient;

  beforeAll(async () => {
    server = await MemoryServer.start({ persistence, settings: { enableDebugCommand: 'local' } });
    kiwi = await server.connect();
  });

  afterAll(async () => {
    await kiwi.close();
    await server.stop();
  });

  const ask = async (client: RespClient, line: string): Promise<unknown> => {
    const reply = await client.command(...line.split(' '));
    return reply.type === 'error' ? reply.line : plainReply(reply);
  };

  it('RELOAD makes a checkpoint', async () => {
    const reply = ask(kiwi, 'DEBUG RELOAD');
    await until(() => persistence.asked === 1);
    persistence.finish();
    expect(await reply).toBe('OK');
  });

  it('shows how a value is stored', async () => {
    await ask(kiwi, 'SET k 12345');
    expect(await ask(kiwi, 'DEBUG OBJECT k')).toMatch(
      /^Value at:memory refcount:1 encoding:int serializedlength:3 lru:\d+ lru_seconds_idle:0$/,
    );
    expect(await ask(kiwi, 'DEBUG OBJECT nosuch')).toBe('ERR no such key');
  });

  it('stops the node for a while', async () => {
    const startedMs = performance.now();
    expect(await ask(kiwi, 'DEBUG SLEEP 0.05')).toBe('OK');
    expect(performance.now() - startedMs).toBeGreaterThanOrEqual(50);
  });

  it.each([
    ['DEBUG LOADAOF', /^ERR DEBUG LOADAOF is not supported: /],
    ['DEBUG SLEEP x', /^ERR the seconds/],
    ['DEBUG POPULATE x', /^ERR value is out of range/],
    ['DEBUG PROTOCOL x', /^ERR Wrong protocol type name/],
    ['DEBUG LOG hello', /^OK$/],
  ])('%s', async (line, expected) => {
    expect(await ask(kiwi, line)).toMatch(expected);
  });

  it('refuses subcommands that reply later in transactions', async () => {
    await ask(kiwi, 'MULTI');
    await ask(kiwi, 'DEBUG POPULATE 1');
    await ask(kiwi, 'PING');
    expect((await kiwi.raw(['EXEC'])).toString()).toBe(
      '*2\r\n-ERR DEBUG POPULATE is not allowed in a transaction\r\n+PONG\r\n',
    );
  });

  it('is not allowed for everybody', async () => {
    const other = await MemoryServer.start();
    const client = await other.connect();
    expect(await ask(client, 'DEBUG DIGEST')).toMatch(/^ERR DEBUG command not allowed\./);
    await client.close();
    await other.stop();
  });
});
