import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { newestRedis, newestValkey, Recording } from '@kiwi/redis-oracle';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { memberView } from '../testing/member-view.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import type { MemoryServerOptions } from '../testing/memory-server.ts';
import { recordings } from '../testing/recorded-redis.ts';

type Ask = (call: string, ...more: string[]) => Promise<unknown>;

const cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function started(options: MemoryServerOptions = {}): Promise<MemoryServer> {
  const server = await MemoryServer.start(options);
  cleanups.push(() => server.stop());
  return server;
}

async function connect({ port }: { readonly port: number }): Promise<Ask> {
  const client = await RespClient.connect({ port });
  cleanups.push(() => client.close());
  return async (call, ...more) => {
    const reply = await client.command(...call.split(' '), ...more);
    return reply.type === 'error' ? reply.line : plainReply(reply);
  };
}

const listOf = (text: string): string[] => text.split('|').map((one) => one.trim());

const filters = listOf(`NAME b | NOT-NAME b | NAME a NAME b | DB 2 | NOT-DB 2 | DB 16 | NOT-DB x
  | LIB-NAME lib | NOT-LIB-NAME lib | LIB-VER 1 | NOT-LIB-VER 1 | CAPA r | NOT-CAPA r | CAPA x
  | NOT-CAPA x | FLAGS P | FLAGS N | FLAGS PT | NOT-FLAGS P | FLAGS Z | IP 127.0.0.1 | IP 127.0.0
  | NOT-IP 127.0.0.1 | TYPE primary | NOT-TYPE pubsub | NOT-TYPE x | USER default | USER x
  | NOT-USER default | ADDR x | NOT-ADDR x | NOT-LADDR x | SKIPME yes | SKIPME x | IDLE 9999 | IDLE 0
  | IDLE x | MAXAGE 9999 | MAXAGE -1 | ID <b> <c> DB 2 | NOT-ID <b> <c> | NOT-ID 0 | NAME | NOT-IDLE 1`);

const calls = listOf(`CLIENT KILL NAME a | CLIENT KILL NOT-CAPA r DB 2 | CLIENT KILL CAPA r DB 2
  | BGSAVE CANCEL | BGSAVE SCHEDULE CANCEL | SHUTDOWN SAFE ABORT | SCRIPT SHOW x | SCRIPT LOAD return
  | SCRIPT SHOW 63143B6F8007B98C53CA2149822777B3566F9241 | COMMANDLOG RESET slow | COMMANDLOG LEN x
  | COMMANDLOG GET 0 SLOW | COMMANDLOG GET -2 slow | COMMANDLOG GET 1 | EVAL return(server==redis) 0
  | EVAL return(server.call('incr','n')) 0 | EVAL return(type(os.clock())) 0`);

async function answersOf(server: { readonly port: number }): Promise<unknown[]> {
  const a = await connect(server);
  const b = await connect(server);
  const c = await connect(server);
  const ids = { b: String(await b('CLIENT ID')), c: String(await c('CLIENT ID')) };
  await a('CLIENT SETNAME a');
  const setUp = 'SETNAME b | SETINFO LIB-NAME lib | SETINFO LIB-VER 1 | CAPA x REDIRECT';
  for (const call of listOf(setUp)) await b(`CLIENT ${call}`);
  await b('SELECT 2');
  for (const call of ['CLIENT SETNAME c', 'CLIENT NO-TOUCH on', 'SUBSCRIBE x']) await c(call);
  const answers: unknown[] = [];
  for (const filter of filters) {
    const words = filter.replace('<b>', ids.b).replace('<c>', ids.c);
    const text = String(await a(`CLIENT LIST ${words}`));
    answers.push([filter, text.startsWith('ERR') ? text : text.match(/ name=\w/g)]);
  }
  for (const call of calls) answers.push([call, await a(call)]);
  return answers;
}

describe('compared with a recording of newer servers', () => {
  const recording = new Recording(recordings, 'Newer commands', { redis: newestValkey });
  afterAll(() => recording.close());

  it("Valkey's filters and commands answer as there", async () => {
    expect(await answersOf(await started())).toEqual(
      await recording.checkedAnswerTo('filters', [filters, calls], answersOf),
    );
  });

  async function namesOf(server: { readonly port: number }): Promise<string[]> {
    const ask = await connect(server);
    const categories = ((await ask('ACL CAT')) as string[]).map((name) => `@${name}`);
    return [...((await ask('COMMAND LIST')) as string[]), ...categories].sort();
  }

  for (const redis of [newestRedis, newestValkey]) {
    it(`rules may name all that ${redis.program} has`, async () => {
      const names = await recording.checkedAnswerTo(redis.program, null, namesOf, redis);
      const ours = await connect(await started());
      expect(await ours('ACL SETUSER u', ...names.map((name) => `-${name}`))).toBe('OK');
    });
  }
});

it('COMMANDLOG shows the slow log, and refuses the logs that Kiwi does not keep', async () => {
  const ask = await connect(await started({ settings: { slowLogSlowerThanUs: 0 } }));
  await ask('ECHO x');
  expect(await ask('COMMANDLOG GET 1 slow')).toEqual([expect.arrayContaining([['ECHO', 'x']])]);
  expect(await ask('COMMANDLOG LEN large-reply')).toMatch(/is not supported/);
});

it('SHUTDOWN SAFE stops a node only if a majority remains', async () => {
  const members = [memberView('1'), memberView('2'), memberView('3', { reachable: false })];
  let stops = 0;
  const ask = await connect(await started({ view: { members }, onShutdown: () => stops++ }));
  expect(await ask('SHUTDOWN NOSAVE SAFE')).toMatch(/no majority without this node/);
  expect(stops).toBe(0);
  members[2] = memberView('3');
  await ask('SHUTDOWN NOSAVE SAFE FAILOVER').catch(() => null);
  expect(stops).toBe(1);
});

describe('a node announces', () => {
  it('Redis 8.4 with JSON and Bloom filters', async () => {
    const ask = await connect(await started());
    const modules = ['ReJSON', 'bf'].map((name) => [
      'name',
      name,
      'ver',
      80400,
      'path',
      '',
      'args',
      [],
    ]);
    expect(await ask('MODULE LIST')).toEqual(modules);
    expect(await ask('HELLO')).toEqual(expect.arrayContaining(['8.4.0', modules]));
    expect(await ask('INFO')).toMatch(/redis_version:8\.4\.0[^]*module:name=ReJSON,ver=80400,/);
  });
});
