import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { clusterParameterOf, secretParameters } from '../../parameters/redis-parameters.ts';
import { MemoryServer } from '../../testing/memory-server.ts';

describe('cluster-wide parameters', () => {
  let server: MemoryServer;
  let client: RespClient;
  const ask = async (line: string) => plainReply(await client.command(...line.split(' ')));
  const errorOf = async (line: string) => JSON.stringify(await client.command(...line.split(' ')));
  const logged = () => server.redis.context.coordinator.stateMachine.save().parameters;

  beforeEach(async () => {
    server = await MemoryServer.start({ settings: { timeoutS: 500 } });
    client = await server.connect();
  });

  afterEach(async () => {
    await client.close();
    await server.stop();
  });

  it('are logged under one name, without the local ones', async () => {
    await ask('CONFIG SET busy-reply-threshold 1');
    expect(await ask('CONFIG SET LUA-TIME-LIMIT 2 maxclients 50')).toBe('OK');
    expect(logged()).toEqual([{ name: 'busy-reply-threshold', value: '2' }]);
    expect(server.settings).toMatchObject({ busyReplyThresholdMs: 2, maxclients: 50 });
  });

  it('include no secret', () => {
    expect([...secretParameters].filter(clusterParameterOf)).toEqual([]);
  });

  it('stay unchanged if any argument is refused', async () => {
    expect(await errorOf('CONFIG SET timeout 9 maxclients x')).toContain("'maxclients'");
    expect(await errorOf(`CONFIG SET notify-keyspace-events ${'E'.repeat(1025)}`)).toContain(
      '1024',
    );
    expect([logged(), server.settings.timeoutS]).toEqual([[], 500]);
  });

  it('return to the configuration with CONFIG UNSET', async () => {
    await ask('CONFIG SET timeout 9 notify-keyspace-events ');
    expect(await errorOf('CONFIG UNSET timeout maxclients')).toContain('not a cluster-wide');
    expect(await ask('CONFIG UNSET timeout')).toBe('OK');
    expect(await ask('CONFIG GET timeout')).toEqual(['timeout', '500']);
    expect(logged()).toEqual([
      { name: 'notify-keyspace-events', value: '' },
      { name: 'timeout', value: null },
    ]);
  });

  it('follow the order of the log when CONFIG UNSET overtakes the reply to CONFIG SET', async () => {
    const { log } = server.redis.context.parameters;
    const change = log.change.bind(log);
    log.change = (changes) => change([...changes, { name: 'timeout', value: null }]);
    expect(await ask('CONFIG SET timeout 9')).toBe('OK');
    expect(await ask('CONFIG GET timeout')).toEqual(['timeout', '500']);
  });

  it('change at their place in a transaction, and only if it runs', async () => {
    const run = async (lines: string) => {
      for (const line of lines.split('|')) await ask(line);
      return ask('EXEC');
    };
    const change = 'MULTI|CONFIG GET timeout|CONFIG SET timeout 9|CONFIG GET timeout';
    expect(await run(`WATCH k|SET k v|${change}`)).toBeNull();
    expect(await run(change)).toEqual([['timeout', '500'], 'OK', ['timeout', '9']]);
    expect(logged()).toEqual([{ name: 'timeout', value: '9' }]);
  });

  it('can be changed on a full node', async () => {
    await ask('CONFIG SET maxmemory 1');
    expect(await errorOf('SET k v')).toContain('OOM');
    expect(await errorOf('HIMPORT PREPARE u a')).toContain('OOM');
    expect(await errorOf("EVAL redis.call('HIMPORT','PREPARE','u','a') 0")).toContain('OOM');
    await ask('CONFIG UNSET maxmemory');
    expect(await ask('SET k v')).toBe('OK');
  });

  it('stay local while a member runs an earlier release, until a later CONFIG UNSET', async () => {
    Object.defineProperty(server.redis.context.parameters.log, 'isEnabled', { value: false });
    expect(await ask('CONFIG SET timeout 9')).toBe('OK');
    expect([logged(), server.settings.timeoutS]).toEqual([[], 9]);
    Object.defineProperty(server.redis.context.parameters.log, 'isEnabled', { value: true });
    await ask('CONFIG UNSET maxmemory');
    expect(server.settings.timeoutS).toBe(9);
    await ask('CONFIG UNSET timeout');
    expect(server.settings.timeoutS).toBe(500);
  });
});
