import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import type { CommandReply } from '../browser/console-data.ts';
import type { EditRequest } from '../browser/edit-data.ts';
import { ConnectionEndedError } from '../commands/local-connection.ts';
import { plain } from '../commands/run-commands.ts';
import type { Send } from '../commands/run-commands.ts';
import { readEditRequest } from './edit-requests.ts';
import { runEdit } from './run-edit.ts';

const transactions = ['watch', 'multi', 'exec'];
const both = [...transactions, 'eval'];
const edit: EditRequest = {
  id: '1',
  database: 0,
  key: 'k',
  checks: [{ command: ['HMGET', 'k', 'a', 'absent'], reply: ['seen', null] }],
  commands: [['HSET', 'k', 'a', 'mine']],
};

needs(describe, 'redis-server-7.2')('an edit', () => {
  let redis: OracleServer;
  let own: RespClient;
  let other: RespClient;
  beforeAll(async () => {
    redis = await OracleServer.start();
    other = await RespClient.connect({ port: redis.port });
  });
  beforeEach(async () => {
    own = await RespClient.connect({ port: redis.port });
    await other.command('ACL', 'SETUSER', 'default', '+@all');
    await other.command('HSET', 'k', 'a', 'seen');
  });
  afterEach(() => own.close());
  afterAll(async () => {
    await other.close();
    await redis.stop();
  });
  const stored = async () => plain(await other.command('HGET', 'k', 'a'));

  /** Another client writes this field after each of the first round trips. */
  const racing =
    (field: string, times: number): Send =>
    async (commands) => {
      const replies: CommandReply[] = [];
      for (const command of commands) replies.push(plain(await own.command(...command)));
      if (times-- > 0) await other.command('HSET', 'k', field, 'theirs');
      return replies;
    };

  it.each([
    ['a', 1, transactions, 'conflict', 'theirs'],
    ['a', 1, both, 'conflict', 'theirs'],
    ['b', 5, transactions, 'done', 'mine'],
    ['b', Infinity, both, 'done', 'mine'],
    ['b', Infinity, transactions, 'refused', 'seen'],
    ['b', 0, [], 'refused', 'seen'],
  ])(
    'races with writes of %s (%d) as a user with %j: %s',
    async (field, times, may, outcome, value) => {
      expect(await runEdit(racing(field, times), edit, may)).toMatchObject({ outcome });
      expect(await stored()).toBe(value);
    },
  );

  it.each([
    ['-multi', transactions],
    ['-hdel', transactions],
    ['-hdel', ['eval']],
  ])('writes nothing after the rule %s, with %j', async (rule, may) => {
    await other.command('ACL', 'SETUSER', 'default', rule);
    const commands = [...edit.commands, ['HDEL', 'k', 'b']];
    const result = await runEdit(racing('b', 0), { ...edit, commands }, may);
    expect(result).toEqual({ outcome: 'refused', reason: expect.stringMatching(/^NOPERM/) });
    expect(await stored()).toBe('seen');
  });
});

it.each<[string, () => Promise<CommandReply>, string]>([
  ['-CLUSTERDOWN', async () => ({ error: 'CLUSTERDOWN No leader' }), 'refused'],
  ['-INDETERMINATE', async () => ({ error: 'INDETERMINATE No majority' }), 'unknown'],
  ['an error after a write', async () => [1, { error: 'ERR no' }], 'unknown'],
  ['no reply', () => Promise.reject(new ConnectionEndedError('closed')), 'unknown'],
])('an edit whose EXEC gets %s has an honest outcome', async (_name, exec, outcome) => {
  const send: Send = async ([first]) =>
    first?.[0] === 'WATCH' ? ['OK', ['seen', null], 'OK'] : ['QUEUED', await exec()];
  expect(await runEdit(send, edit, both)).toMatchObject({ outcome });
});

it.each([
  ['id', ''],
  ['key', 'unwatched'],
  ['checks', [null]],
  ['declined', 'OK'],
])('a request with a wrong %s is refused', (name, value) => {
  expect(() => readEditRequest({ ...edit, [name]: value })).toThrow(`"${name}" must`);
});
