import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { newestValkey } from '@kiwi/redis-oracle';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';
import { describeWithRecording } from '../../testing/recorded-redis.ts';

const denied = 'NOPERM No permissions to access database';
const deniedInScript = /^ERR ACL failure in script: No permissions to access database/;

let server: MemoryServer;
let admin: RespClient;
let client: RespClient;
let file = '';

async function ask(on: RespClient, call: string, ...more: string[]): Promise<unknown> {
  const reply = await on.command(...call.split(' '), ...more);
  return reply.type === 'error' ? reply.line : plainReply(reply);
}

async function logIn(rules: string): Promise<void> {
  expect(await ask(admin, `ACL SETUSER u on nopass ~* &* +@all ${rules}`)).toBe('OK');
  await ask(client, 'AUTH u x');
}

beforeEach(async () => {
  const userFile = { read: () => file, write: (text: string) => void (file = text) };
  file = '';
  server = await MemoryServer.start({ userFile });
  admin = await server.connect();
  client = await server.connect();
});

afterEach(async () => {
  await Promise.all([admin.close(), client.close()]);
  await server.stop();
});

describe('a user with some databases', () => {
  it('reaches no other one', async () => {
    await logIn('db=1,2');
    await ask(admin, 'SET k secret');
    const fromOutside = ['GET k', 'KEYS *', 'WATCH k', 'MOVE k 1', 'COPY k l DB 1', 'EVAL x 0'];
    for (const call of fromOutside) expect([call, await ask(client, call)]).toEqual([call, denied]);
    expect(await ask(client, 'SELECT 1')).toBe('OK');
    expect(await ask(client, 'SET k v')).toBe('OK');
    const outwards = ['SELECT 0', 'MOVE k 3', 'COPY k l DB 2 DB 3', 'SWAPDB 1 0', 'FLUSHALL'];
    for (const call of [...outwards, 'SYNC', 'PSYNC ? -1', 'MONITOR', 'REPLICAOF NO ONE']) {
      expect([call, await ask(client, call)]).toEqual([call, denied]);
    }
    expect(await ask(client, 'COPY k db DB 2')).toBe(1);
    expect(await ask(client, 'SWAPDB 1 2')).toBe('OK');
    expect(await ask(admin, 'INFO stats')).toContain('acl_access_denied_db:15');
  });

  it('has the commands of a selector only in its databases, also within a script', async () => {
    await logIn('db=1 (db=2 ~* +get +select)');
    await ask(client, 'SELECT 1');
    const run = (script: string) => ask(client, 'EVAL', script, '0');
    expect(await run(`redis.call('set', 'k', 'v') return redis.call('get', 'k')`)).toBe('v');
    expect(await run(`redis.call('select', '00')`)).toMatch(deniedInScript);
    expect(await run(`redis.call('select', 2) return redis.call('get', 'k')`)).toBeNull();
    expect(await run(`redis.call('select', 2) redis.call('del', 'k')`)).toMatch(/ACL failure/);
    expect(await run(`redis.call('select', 2) return redis.acl_check_cmd('del', 'k')`)).toBeNull();
  });

  it('reads no keys for SORT by the selector of another database', async () => {
    await logIn('db=1 (db=0 ~k +sort)');
    expect(await ask(client, 'SORT k GET *')).toMatch(/^ERR GET option of SORT denied/);
  });

  it('is checked in a transaction by the database of each command', async () => {
    await logIn('db=1,2');
    for (const call of ['MULTI', 'SELECT 1', 'SET k 1', 'SELECT 2', 'SET k 2']) {
      expect(await ask(client, call)).toMatch(/^(OK|QUEUED)$/);
    }
    await ask(admin, 'ACL SETUSER u db=2');
    const lost = { line: expect.stringMatching(/^NOPERM .*access the database$/) };
    expect(await ask(client, 'EXEC')).toEqual([lost, lost, 'OK', 'OK']);
    expect(await ask(admin, 'INFO keyspace')).toMatch(/^# Keyspace\r\ndb2:keys=1,[^\n]*\n$/);
  });

  it('is saved and loaded, with rules about types that Kiwi lacks', async () => {
    const rules = '~* &* db=1 -@all +@json +@bloom +@search +ft.search +ts.add +arset -vsim';
    file = `user u on nopass ${rules} (alldbs ~a +get)`;
    expect(await ask(admin, 'ACL LOAD')).toBe('OK');
    await ask(admin, 'ACL SAVE');
    expect(file).toContain(`${rules} (~a resetchannels -@all +get)\n`);
    expect(await ask(admin, 'ACL DRYRUN u GET a')).toBe('OK');
    expect(await ask(admin, 'ACL DRYRUN u GET b')).toMatch(/no permissions/);
    expect(await ask(admin, 'ACL CAT')).toEqual(expect.arrayContaining(['json', 'bloom']));
    expect(await ask(admin, 'ACL SETUSER u -json.sett')).toMatch(/Unknown command/);
  });
});

describeWithRecording('Rules about databases', { redis: newestValkey }, ({ expectSame }) => {
  const changes = `db=1 | db=3,0,01,+1 | DB=2 (db=3 +get ~a) | resetdbs | db= | db=a | db=-1 | db=1,
    | db=99999999999 | clearselectors db=0,16 -get`;
  const calls = `GET a | GET b | PING | SELECT 0 | SELECT 1 | SELECT 3 | SELECT x | SWAPDB 0 1 | DBSIZE
    | FLUSHALL | FLUSHDB | PUBLISH a b | SPUBLISH a b | EVAL x 0 | WATCH a | MULTI`;
  const listOf = (text: string) => text.split('|').map((one) => one.trim());

  it('mean the same', async () => {
    const dryRuns = listOf(calls).map((call) => `ACL DRYRUN u ${call.toLowerCase()}`);
    await expectSame(async (connection) => {
      const seen: unknown[] = [];
      for (const rules of listOf(changes)) {
        for (const call of [`ACL SETUSER u ~* &* +@all ${rules}`, 'ACL GETUSER u', ...dryRuns]) {
          seen.push([rules, call, await ask(connection, call)]);
        }
      }
      return seen;
    });
  });
});
