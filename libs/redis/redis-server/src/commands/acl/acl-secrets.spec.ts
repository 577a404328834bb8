import { expect, it } from '@jest/globals';
import { hashPassword } from '@kiwi/access-control';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';

const password = 'correct horse';
const hash = hashPassword(password);
const calls: readonly (readonly string[])[] = [
  ['ACL', 'SETUSER', 'a', 'on', `>${password}`, `#${hash}`, '+@all', '~*'],
  ['ACL', 'SETUSER', 'a', `>${password}`, '+nothing'],
  ['ACL', 'DRYRUN', 'a', 'AUTH', 'a', password],
  ['ACL', 'DRYRUN', 'a', 'HELLO', '3', 'AUTH', 'a', password],
  ['ACL', 'DRYRUN', 'a', 'ACL', 'SETUSER', 'b', `>${password}`],
  ['AUTH', 'a', password],
  ['HELLO', '2', 'AUTH', 'a', password],
  ['CONFIG', 'SET', 'requirepass', password],
  ['CONFIG', 'SET', 'masteruser', password, 'masterauth', password],
  ['ACL', 'SETUSER', 'a', `<${password}`],
  ['PING', 'the end'],
];

it('SLOWLOG and MONITOR show no password and no hash', async () => {
  const server = await MemoryServer.start({ settings: { slowLogSlowerThanUs: 0 } });
  const watcher = await server.connect();
  watcher.send('MONITOR');
  expect(plainReply(await watcher.receive())).toBe('OK');
  const client = await server.connect();
  for (const call of calls) await client.command(...call);

  let shown = '';
  while (!shown.includes('the end')) shown += String(plainReply(await watcher.receive()));
  const slow = (await client.raw(['SLOWLOG', 'GET', '-1'])).toString('latin1');
  expect(shown).toContain('"AUTH" "(redacted)" "(redacted)"');
  expect(slow).toContain('(redacted)');
  for (const text of [shown, slow]) {
    expect(text).not.toContain(password);
    expect(text).not.toContain(hash);
  }
  await watcher.close();
  await client.close();
  await server.stop();
});
