import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { MemoryServer } from '../../testing/memory-server.ts';

const hash = '2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b';

/** Contents of an ACL file. */
const files: Readonly<Record<string, string>> = {
  'some users': `user default on nopass ~* &* +@all\nuser a on #${hash} ~a* +get (~b +set)\n\n  user b  off\t\n`,
  'no user default': 'user a on nopass +@all',
  'nothing at all': '',
  'unknown commands': 'user a +nothing +@nothing\nuser b on +get +config|nothing',
  'several faults': 'user a ~* ~a x\nuser a on\nuse b\nuser\nuser c (~a +get\nuser d !00',
};

needs(describe, 'redis-server-7.2')('An ACL file, compared with redis-server', () => {
  let folder: string;
  let path: string;
  let oracle: OracleServer;
  let server: MemoryServer;
  let theirs: RespClient;
  let ours: RespClient;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kiwi-acl-'));
    path = join(folder, 'users.acl');
    await writeFile(path, '');
    oracle = await OracleServer.start({ aclfile: path });
    server = await MemoryServer.start({
      settings: { aclFile: path },
      userFile: {
        read: () => readFileSync(path, 'latin1'),
        write: (text) => writeFileSync(path, text, 'latin1'),
      },
    });
    theirs = await RespClient.connect({ port: oracle.port });
    ours = await server.connect();
  });
  afterAll(async () => {
    await theirs.close();
    await ours.close();
    await oracle.stop();
    await server.stop();
    await rm(folder, { recursive: true });
  });

  async function compare(...call: string[]): Promise<string> {
    const [expected = '', found] = (
      await Promise.all([theirs, ours].map((client) => client.raw(call)))
    ).map((reply) => reply.toString('latin1'));
    expect({ call, reply: found }).toEqual({ call, reply: expected });
    return expected;
  }

  it.each(Object.entries(files))('with %s', async (_name, text) => {
    await compare('ACL', 'SETUSER', 'present', 'on', '>x', '~p');
    await writeFile(path, text);
    await compare('ACL', 'LOAD');
    await compare('ACL', 'LIST');
  });

  it('has the same lines after ACL SAVE', async () => {
    await compare(
      'ACL',
      'SETUSER',
      'saved',
      'on',
      '>x',
      '%R~a',
      '&c',
      '+@all',
      '-get',
      '(~b +get)',
    );
    expect((await theirs.raw(['ACL', 'SAVE'])).toString()).toBe('+OK\r\n');
    const expected = await readFile(path, 'latin1');
    expect((await ours.raw(['ACL', 'SAVE'])).toString()).toBe('+OK\r\n');
    expect(await readFile(path, 'latin1')).toBe(expected);
    await compare('ACL', 'LOAD');
    await compare('ACL', 'LIST');
  });

  it('closes the connections of users that it does not have, and no others', async () => {
    const clients = new Map<string, RespClient>();
    for (const name of ['kept', 'gone']) {
      await ours.command('ACL', 'SETUSER', name, 'on', 'nopass', '+@all');
      const client = await server.connect();
      expect(plainReply(await client.command('AUTH', name, 'x'))).toBe('OK');
      clients.set(name, client);
    }
    await writeFile(path, 'user kept on nopass ~* &* +@all');
    expect(plainReply(await ours.command('ACL', 'LOAD'))).toBe('OK');
    await clients.get('gone')?.closed;
    const kept = clients.get('kept');
    expect(kept && plainReply(await kept.command('PING'))).toBe('PONG');
    await kept?.close();
  });
});
