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
  [{ directStreams: false }, 'but not directStreams'],
  [{ electionTimeoutMs: 1 }, 'electionTimeoutMs must be a whole number from 50'],
  [{ logger: console.log }, 'logger needs the function debug'],
  [{ signal: new AbortController() }, 'signal must be an AbortSignal'],
  [{ timeoutMs: Infinity }, 'timeoutMs must be a whole number'],
  [{ machine: { ...machine, count: 0 } }, 'but not count'],
  [{ machine: { ...machine, storage: 'leveldb' } }, 'either the function initial or storage'],
])('refuses %j', (wrong, message) => {
  expect(() => settingsOf({ ...right, ...wrong })).toThrow(message);
});

it('takes a logger without children, such as console', () => {
  const records: unknown[] = [];
  const log = (...record: unknown[]) => records.push(record);
  const { logger } = settingsOf({
    ...right,
    logger: { debug: log, info: log, warn: log, error: log },
  });
  logger.child({ a: 1 }).child({ b: 2 }).info('event', { c: 3 });
  expect(records).toEqual([['event', { a: 1, b: 2, c: 3 }]]);
});
