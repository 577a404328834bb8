import { expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { describeWithRecording } from '../../testing/recorded-redis.ts';

/** Commands that users are denied, by connection. */
const refused: readonly (readonly [who: string, command: string])[] = [
  ['a', 'GET z'],
  ['a', 'get z'],
  ['a', 'GET y'],
  ['a', 'GET z'],
  ['a', 'CONFIG GET port'],
  ['a', 'FLUSHALL'],
  ['a', 'PUBLISH d m'],
  ['a', 'AUTH a wrong'],
  ['a', 'auth nobody wrong'],
  ['a', 'HELLO 3 AUTH a wrong'],
  ['a', "EVAL return\tredis.pcall('get','z') 0"],
  ['a', "EVAL return\tredis.pcall('flushall') 0"],
  ['a', 'MULTI'],
  ['a', 'GET z'],
  ['a', 'EXEC'],
  ['a', 'MULTI'],
  ['a', 'SET k1 1'],
  ['a', 'FLUSHALL'],
  ['a', 'DISCARD'],
  ['b', 'GET z'],
];

describeWithRecording('ACL LOG', {}, ({ expectSame }) => {
  /** The entries without fields that differ between runs. */
  async function logOf(admin: RespClient, port: number): Promise<unknown> {
    const clients = {
      a: await RespClient.connect({ port }),
      b: await RespClient.connect({ port }),
    };
    for (const name of ['a', 'b'] as const) {
      await admin.command(
        ...['ACL', 'SETUSER', name, 'on', '>right', '~k*', '&c', '+@all', '-@dangerous'],
      );
      await clients[name].command('AUTH', name, 'right');
    }
    for (const [who, command] of refused) {
      await clients[who as 'a' | 'b'].command(...command.split(' '));
    }
    const entries = plainReply(await admin.command('ACL', 'LOG', '100')) as unknown[][];
    const newest = plainReply(await admin.command('ACL', 'LOG')) as unknown[][];
    const info = plainReply(await admin.command('INFO', 'stats')) as string;
    await Promise.all([clients.a, clients.b].map((client) => client.close()));
    return {
      newest: newest.length,
      // Only Valkey counts denied databases.
      denied: info.split('\r\n').filter((line) => /^acl_(?!access_denied_db)/.test(line)),
      entries: entries.map((entry) => {
        const fields = Object.fromEntries(
          entry.flatMap((name, i) => (i % 2 === 0 ? [[String(name), entry[i + 1]]] : [])),
        );
        const user = / user=(\w+) /.exec(String(fields['client-info']))?.[1];
        expect(Number(fields['age-seconds'])).toBeLessThan(60);
        expect(fields['timestamp-last-updated']).toBeGreaterThanOrEqual(
          Number(fields['timestamp-created']),
        );
        const { count, reason, context, object, username } = fields;
        return { names: Object.keys(fields), count, reason, context, object, username, user };
      }),
    };
  }

  it('has the same entries', async () => {
    await expectSame(logOf);
  });
});
