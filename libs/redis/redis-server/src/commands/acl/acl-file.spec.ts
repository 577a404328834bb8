import { randomUUID } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { describeWithRecording, dialogue } from '../../testing/recorded-redis.ts';

const hash = '2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b';

/** Contents of an ACL file. */
const files: Readonly<Record<string, string>> = {
  'some users': `user default on nopass ~* &* +@all\nuser a on #${hash} ~a* +get (~b +set)\n\n  user b  off\t\n`,
  'no user default': 'user a on nopass +@all',
  'nothing at all': '',
  'unknown commands': 'user a +nothing +@nothing\nuser b on +get +config|nothing',
  'several faults': 'user a ~* ~a x\nuser a on\nuse b\nuser\nuser c (~a +get\nuser d !00',
};

const path = join(tmpdir(), `kiwi-${randomUUID()}.acl`);
const userFile = {
  read: () => readFileSync(path, 'latin1'),
  write: (text: string) => writeFileSync(path, text, 'latin1'),
};
const options = {
  kiwi: { settings: { aclFile: path }, userFile },
  configuration: { aclfile: path },
};

beforeAll(() => writeFile(path, ''));
afterAll(() => rm(path));

describeWithRecording('An ACL file', options, ({ kiwi, expectSame }) => {
  /** Leaves no users and an empty file behind, because Redis does not start with a faulty one. */
  const compare = (observe: (client: RespClient) => Promise<string[]>) =>
    expectSame(async (client) => {
      const seen = await observe(client);
      await writeFile(path, '');
      await client.command('ACL', 'LOAD');
      return seen.map((line) => line.replaceAll(path, 'users.acl'));
    });

  it.each(Object.entries(files))('with %s', async (_name, text) => {
    await compare(async (client) => {
      await writeFile(path, text);
      return dialogue(client, ['ACL SETUSER present on >x ~p', 'ACL LOAD', 'ACL LIST']);
    });
  });

  it('has the same lines after ACL SAVE', async () => {
    const rules = ['on', '>x', '%R~a', '&c', '+@all', '-get', '(~b +get)'];
    const seen = await compare(async (client) => [
      ...(await dialogue(client, [['ACL', 'SETUSER', 'saved', ...rules], 'ACL SAVE'])),
      await readFile(path, 'latin1'),
      ...(await dialogue(client, ['ACL LOAD', 'ACL LIST'])),
    ]);
    expect(seen).toContain('ACL SAVE: +OK\r\n');
  });

  it('closes the connections of users that it does not have, and no others', async () => {
    const ours = await kiwi().connect();
    const clients = new Map<string, RespClient>();
    for (const name of ['kept', 'gone']) {
      await ours.command('ACL', 'SETUSER', name, 'on', 'nopass', '+@all');
      const client = await kiwi().connect();
      expect(plainReply(await client.command('AUTH', name, 'x'))).toBe('OK');
      clients.set(name, client);
    }
    await writeFile(path, 'user kept on nopass ~* &* +@all');
    expect(plainReply(await ours.command('ACL', 'LOAD'))).toBe('OK');
    await clients.get('gone')?.closed;
    const kept = clients.get('kept');
    expect(kept && plainReply(await kept.command('PING'))).toBe('PONG');
    await kept?.close();
    await ours.close();
  });
});
