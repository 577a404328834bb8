import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';

describe('the counters of INFO', () => {
  let server: MemoryServer;
  let client: RespClient;
  let other: RespClient;

  beforeEach(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    other = await server.connect();
  });

  afterEach(async () => {
    await Promise.all([client.close(), other.close()]);
    await server.stop();
  });

  const info = async (section: string) =>
    plainReply(await client.command('INFO', section)) as string;
  const untilWaiting = () =>
    until(() => server.redis.context.coordinator.stateMachine.waiters.size > 0);

  it('count scripts, functions and libraries', async () => {
    await client.command('SCRIPT', 'LOAD', 'return 1');
    await client.command('EVAL', 'return 2', '0');
    const functions = ['f', 'g'].map(
      (name) => `redis.register_function('${name}', function() end)`,
    );
    await client.command('FUNCTION', 'LOAD', `#!lua name=l\n${functions.join('\n')}`);
    expect(await info('memory')).toContain(
      'number_of_cached_scripts:2\r\nnumber_of_functions:2\r\nnumber_of_libraries:1\r\n',
    );
  });

  it('count up to 128 kinds of errors, and the rest together', async () => {
    for (let i = 0; i < 140; i++) await client.command('EVAL', `return {err='E${i} x'}`, '0');
    const lines = (await info('errorstats')).match(/errorstat_.*/g);
    expect([lines?.length, lines?.at(-1)]).toEqual([129, 'errorstat_other:count=12']);
  });

  it('keep the name of an error within its field', async () => {
    for (const error of ['A\r\nrole:slave\r\nb c', 'bad:thing x', 'bad#thing y']) {
      await client.command('EVAL', 'return redis.error_reply(ARGV[1])', '0', error);
    }
    expect(await info('errorstats')).toBe(
      '# Errorstats\r\nerrorstat_A:count=1\r\nerrorstat_bad_thing:count=2\r\n',
    );
  });

  it('tell expiry in the background from expiry by a command', async () => {
    for (const line of [
      'SET a 1 PXAT 1',
      'SET b 1 PX 1',
      'HSETEX g PXAT 1 FIELDS 1 a 1',
      'HSETEX h PX 1 FIELDS 2 a 1 b 1',
    ]) {
      await client.command(...line.split(' '));
    }
    await until(() => server.redis.context.keyspace.nextDeadline() === null);
    expect((await info('stats')).match(/expired_.*/g)).toEqual([
      'expired_subkeys:3',
      'expired_subkeys_active:2',
      'expired_keys:2',
      'expired_keys_active:1',
    ]);
  });

  it('count a watched key once in each database', async () => {
    const { held } = server.redis.context.memory;
    await client.command('WATCH', 'k', 'k');
    const bytes = held.watches;
    await client.command('WATCH', 'k');
    expect(held.watches).toBe(bytes);
    await client.command('SELECT', '1');
    await client.command('WATCH', 'k');
    expect(plainReply(await client.command('CLIENT', 'INFO'))).toContain(' watch=2 ');
  });

  it("count a client's waiting command when it has ended", async () => {
    const id = String(plainReply(await other.command('CLIENT', 'ID')));
    const line = async () => plainReply(await client.command('CLIENT', 'LIST', 'ID', id));
    const popped = other.command('BLPOP', 'l', '0');
    await untilWaiting();
    expect(await line()).toContain(' tot-cmds=1 ');
    await Promise.all([popped, client.command('LPUSH', 'l', 'a')]);
    expect(await line()).toContain(' tot-cmds=2 ');
  });

  it('count and log the slow commands of a script', async () => {
    await client.command('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
    await client.command('EVAL', "for i = 1, 99 do redis.call('get', i) end", '0');
    const [script, call] = server.redis.context.statistics.slowLog.newest(2);
    expect([script?.args[0], call?.args, call?.address]).toEqual(['EVAL', ['get', '99'], '']);
    expect(await info('commandstats')).toMatch(/_get:.*slowlog_count=99,/);
  });

  it('count a command that a script may not call as rejected', async () => {
    await client.command('EVAL_RO', "return redis.call('set', 'x', 'y')", '0');
    expect(await info('commandstats')).toMatch(/_set:calls=0,.*rejected_calls=1,failed_calls=0/);
  });

  it('count a waiting command whose user loses the key as rejected', async () => {
    await client.command('ACL', 'SETUSER', 'u', 'on', 'nopass', '~*', '+@all');
    await other.command('AUTH', 'u', 'any');
    const reply = other.command('BLPOP', 'l', '0');
    await untilWaiting();
    await client.command('ACL', 'SETUSER', 'u', 'resetkeys');
    expect((await reply).type).toBe('error');
    expect(await info('commandstats')).toMatch(/_blpop:calls=0,.*rejected_calls=1,failed_calls=0/);
  });

  it('count a move as one change, and BITFIELD only if it changes something', async () => {
    const { keyspace } = server.redis.context;
    const moved = other.command('BLMOVE', 'l', 'm', 'LEFT', 'LEFT', '0');
    await untilWaiting();
    await Promise.all([moved, client.command('LPUSH', 'l', 'a')]);
    expect(keyspace.changes).toBe(2);
    for (let i = 0; i < 2; i++) await client.command('BITFIELD', 'g', 'SET', 'i5', '0', '0');
    expect(keyspace.changes).toBe(3);
  });
});
