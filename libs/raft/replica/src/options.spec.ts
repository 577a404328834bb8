import { expect, it } from '@jest/globals';
import { settingsOf } from './options.ts';

const machine = { initial: () => ({}), apply: () => null };
const right = { id: 'a', directory: 'data', address: '127.0.0.1:7001', machine };

it.each<[object, string]>([
  [{ id: 1 }, 'id must be a string'],
  [{ address: '0.0.0.0:7001' }, 'address must be a host:port'],
  [{ join: ['member'] }, 'join must be a host:port'],
  [{ listen: { host: '0.0.0.0', port: 7001 } }, 'needs a secret'],
  [{ secret: '' }, 'secret needs 16 characters'],
  [{ tls: { key: 'k', cert: 'c' } }, 'tls needs key, cert and ca'],
  [{ tls: { key: 'a.key', cert: 'a.crt', ca: 'ca.crt' } }, 'the content of matching PEM files'],
  [{ directStreams: 'false' }, 'directStreams is true or false'],
  [{ timeoutMs: Infinity }, 'timeoutMs must be a whole number'],
  [{ machine: { ...machine, count: 0 } }, 'but not count'],
  [{ machine: { ...machine, storage: 'leveldb' } }, 'either the function initial or storage'],
])('refuses %j', (wrong, message) => {
  expect(() => settingsOf({ ...right, ...wrong })).toThrow(message);
});
