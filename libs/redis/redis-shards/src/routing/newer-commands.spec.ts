import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

describe.each([
  ['its own shard', 0, false],
  ['another process', 1, false],
  ['another machine', 1, true],
])('the commands of Redis 8.10 and Valkey 9.2, with keys in %s', (_, shard, areRemote) => {
  let shards: MemoryShards;
  let client: RespClient;
  const clients: RespClient[] = [];

  async function connect(): Promise<RespClient> {
    clients.push(await shards.server(0).connect());
    return clients.at(-1) as RespClient;
  }

  /** Sends a pipeline. A word that begins with `@` is a key of the shard. */
  async function all(lines: readonly string[], sender = client): Promise<unknown[]> {
    const tagged = (word: string) => word.replace(/^@/, `{${shards.keyOf(shard)}}`);
    const replies = await sender.pipeline(lines.map((line) => line.split(' ').map(tagged)));
    return replies.map((reply) => (reply.type === 'error' ? reply.line : plainReply(reply)));
  }
  const last = async (...lines: string[]) => (await all(lines)).at(-1);
  const machine = () => shards.coordinator(shard).stateMachine;

  beforeEach(async () => {
    shards = await MemoryShards.start(2);
    shards.areRemote = areRemote;
    await until(() => machine().features.has('seventhRevision'));
    client = await connect();
  });
  afterEach(async () => {
    for (const one of clients.splice(0)) await one.close();
    await shards.stop();
  });

  describe.each([[[]], [['ONCE t']]])('EXEC after %j', (token) => {
    const exec = (conditions: string) => last('MULTI', ...token, 'INCR @n', `EXEC ${conditions}`);
    const ran = [...token.map(() => 'OK'), 1];

    it.each([
      ['IFEQ @s 5', true],
      ['ifeq @s 6', false],
      ['IFEQ @missing 5', false],
      ['IFNE @s 6', true],
      ['IFNE @s 5', false],
      ['IFNE @missing 5', true],
      ['NX @n', true],
      ['NX @l', false],
      ['XX @l', true],
      ['XX @expired', false],
      ['XX @l IFEQ @s 5 NX @missing', true],
      ['XX @l IFEQ @s 5 NX @s', false],
    ])('with %s runs: %s', async (conditions, runs) => {
      await last('SET @s 5', 'RPUSH @l a', 'SET @expired v PXAT 1');
      expect(await exec(conditions)).toEqual(runs ? ran : null);
      expect(await all(['GET @n', 'EXEC'])).toEqual([runs ? '1' : null, 'ERR EXEC without MULTI']);
    });

    it.each([
      ['IFEQ @l a', /^EXECABORT .*WRONGTYPE/],
      ['IFEQ @s', /^EXECABORT .*invalid check condition syntax/],
      ['NX @s OR @s', /^EXECABORT .*invalid check condition syntax/],
      ['NX {elsewhere}k', /^CROSSSLOT/],
    ])('with %s fails', async (conditions, error) => {
      await last('RPUSH @l a');
      expect(await exec(conditions)).toMatch(error);
      expect(await all(['GET @n', 'EXEC'])).toEqual([null, 'ERR EXEC without MULTI']);
    });

    it('needs its watched keys unchanged too', async () => {
      await last('WATCH @w', 'SET @w 1');
      expect(await exec('NX @n')).toBeNull();
      await last('WATCH @w');
      expect(await exec('NX @n')).toEqual(ran);
    });

    it('checks its conditions where the slot has gone', async () => {
      await last('SET @s 5');
      const move = shards.move(shards.keyOf(shard), shard, 1 - shard);
      while ((await move.next()).value !== 'DROP');
      expect(await exec('NX @s')).toBeNull();
      expect(await exec('IFEQ @s 5')).toEqual(ran);
    });
  });

  it('EXEC with a token gives a retry the first reply, although the condition no longer holds', async () => {
    const call = ['MULTI', 'ONCE t', 'INCR @n', 'EXEC NX @n'];
    expect([await last(...call), await last(...call)]).toEqual([
      ['OK', 1],
      ['OK', 1],
    ]);
  });

  it('EXEC checks conditions before a queued SELECT, and for a transaction without writes', async () => {
    await last('SET @s 5');
    expect(await last('MULTI', 'GET @s', 'EXEC XX @s')).toEqual(['5']);
    expect(await last('MULTI', 'EXEC NX @s')).toBeNull();
    expect(await last('MULTI', 'SELECT 1', 'SET @s 6', 'EXEC IFEQ @s 5')).toEqual(['OK', 'OK']);
  });

  it('HIMPORT replaces hashes by the fieldsets of its own connection', async () => {
    await last('HSET @h old 1', 'EXPIRE @h 100', 'SET @s 5');
    const replies = await all([
      ...['HIMPORT PREPARE u name age', 'HIMPORT SET @h u ann 30', 'HGETALL @h', 'TTL @h'],
      ...['HIMPORT PREPARE u id', 'ONCE t HIMPORT SET @h u 7', 'HGETALL @h'],
      ...['HIMPORT SET @h u 1 2', 'HIMPORT SET @s u 1', 'HIMPORT PREPARE u a a'],
      ...['HIMPORT SET @h ["x"] 1', 'HIMPORT DISCARD v'],
    ]);
    expect(replies).toEqual([
      ...['OK', 'OK', ['name', 'ann', 'age', '30'], -1, 'OK', 'OK', ['id', '7']],
      ...[/value count/, /^WRONGTYPE/, /duplicate/, /no such/].map((one) =>
        expect.stringMatching(one),
      ),
      0,
    ]);
    expect(await all(['HIMPORT SET @h u 1'], await connect())).toEqual(['ERR no such fieldset']);
    expect(await last('MULTI', 'HIMPORT SET @h u 8', 'HGET @h id', 'EXEC')).toEqual(['OK', '8']);
    expect(await last('HIMPORT PREPARE v a', 'HIMPORT DISCARDALL')).toBe(2);
    expect(await last('HIMPORT PREPARE v a', 'RESET', 'HIMPORT DISCARD v')).toBe(0);
    expect(shards.server(0).redis.context.memory.held.transactions).toBe(0);
  });

  it('HIMPORT PREPARE counts in a transaction only if that runs', async () => {
    const queued = ['MULTI', 'HIMPORT PREPARE u new', 'HIMPORT SET @h u 1', 'HKEYS @h'];
    await last('HIMPORT PREPARE u old', ...queued, 'EXEC XX @missing');
    expect(await last('HIMPORT SET @h u 1', 'HKEYS @h')).toEqual(['old']);
    expect(await last(...queued, 'EXEC')).toEqual(
      shard === 0 ? ['OK', 'OK', ['new']] : expect.stringMatching(/Send it outside MULTI/),
    );
  });

  it('HIMPORT has fieldsets of its own in each script, and a limit', async () => {
    const set = "return(redis.call('HIMPORT','SET',KEYS[1],'u',1))";
    const prepared = `EVAL redis.call('HIMPORT','PREPARE','u','own');${set} 1 @h`;
    expect(await last('HIMPORT PREPARE u other', prepared, 'HKEYS @h')).toEqual(['own']);
    expect(await last(`EVAL ${set} 1 @h`)).toMatch(/no such fieldset/);
    const large = [1, 2].map((name) => `HIMPORT PREPARE ${name} ${'f'.repeat(3_000_000)}`);
    expect(await all(large)).toEqual(['OK', expect.stringMatching(/may take 4 MiB/)]);
  });

  it('BLMOVEM waits for an exact count, and lets later clients pass meanwhile', async () => {
    const waiting: Promise<unknown>[] = [];
    for (const line of ['BLMOVEM @q @m LEFT RIGHT 0 EXACTLY 3 BULK', 'BLMOVE @q @m LEFT RIGHT 0']) {
      waiting.push(all([line], await connect()));
      await until(() => machine().waiters.size === waiting.length);
    }
    await last('RPUSH @q 1 2');
    expect(await waiting[1]).toEqual(['1']);
    await last('RPUSH @q 3', 'RPUSH @q 4 5');
    expect(await waiting[0]).toEqual([['2', '3', '4']]);
    expect(await last('BLMOVEM @q @m LEFT RIGHT 0.01 EXACTLY 2 OBO')).toBeNull();
  });

  it('BZMOVE waits for elements', async () => {
    const waiting = all(['BZMOVE @z @y MAX 0 COUNT 2'], await connect());
    await until(() => machine().waiters.size === 1);
    await last('ZADD @z 1 a 2 b 3 c');
    expect(await waiting).toEqual([
      [
        ['c', '3'],
        ['b', '2'],
      ],
    ]);
  });

  it('MOVE REPLACE overwrites the target with the value and its TTL', async () => {
    await last('SELECT 1', 'RPUSH @k old', 'SELECT 0', 'SET @k new PXAT 4102444800000');
    const replies = await all(['MOVE @k 1', 'MOVE @k 1 REPLACE', 'MOVE @k 1 REPLACE', 'SELECT 1']);
    expect(replies).toEqual([0, 1, 0, 'OK']);
    expect(await all(['GET @k', 'PEXPIRETIME @k'])).toEqual(['new', 4102444800000]);
  });

  it('scripts of earlier revisions do not know the new options', async () => {
    shards.server(shard).redis.context.keyspace.revision = revision.sixth;
    const errors = await all(
      [
        "'MOVE',KEYS[1],1,'REPLACE'",
        "'ZRANGE',KEYS[1],0,1,'XX'",
        "'ZMOVE',KEYS[1],KEYS[1],'MIN'",
      ].map((call) => `EVAL return(redis.pcall(${call})) 1 @k`),
    );
    expect(errors).toEqual(
      [/Wrong number/, /syntax/, /Unknown/].map((one) => expect.stringMatching(one)),
    );
  });

  it.each([
    'SADDEX @s EX 1 MEMBERS 1 a',
    'BLESS SET @s',
    'BACKUP START',
    'ACL ROLES',
    'PHSET @s a',
  ])('%s is refused by its name, with a reason', async (line) => {
    expect(await last(line)).toMatch(new RegExp(`${line.split(' ')[0]}.*: \\w+ \\w+`));
  });
});
