import { expect, test } from '@jest/globals';
import { RequestParser } from '@kiwi/resp-protocol';
import { redacted } from './command-history.ts';
import { refusalOf, warningOf } from './command-rules.ts';
import { parseLine, replyText } from './command-text.ts';

function parsedByServer(line: string): readonly string[] | null {
  const parser = new RequestParser();
  parser.feed(Buffer.from(`${line}\r\n`));
  try {
    return parser.next();
  } catch {
    return null;
  }
}

test('a line is split like an inline command', () => {
  const parts = ['', ' ', '"', "'", '\\', 'n', 'xe9', 'à'];
  let lines = [' ECHO '];
  for (let i = 0; i < 4; i++) lines = lines.flatMap((line) => parts.map((part) => line + part));
  for (const line of lines) expect([line, parseLine(line)]).toEqual([line, parsedByServer(line)]);
});

test('a shown value can be typed back', () => {
  const all = String.fromCharCode(...Array(256).keys());
  for (const value of [all, '', '\xc3\xa4 "\\n\r\n']) {
    expect(parseLine(replyText(['GET'], value))).toEqual([value]);
  }
});

test('replies show their structure, and say when they are truncated', () => {
  expect(replyText(['EVAL'], [1, ['a', null], []])).toBe(
    '1) (integer) 1\n2) 1) "a"\n   2) (nil)\n3) (empty array)',
  );
  expect(replyText(['info'], 'a:1\r\nb:2')).toBe('a:1\nb:2');
  for (const long of ['x'.repeat(500_000), Array<number>(2_001).fill(1)]) {
    const text = replyText(['EVAL'], long);
    expect(text.length).toBeLessThan(101_000);
    expect(text.slice(-30)).toContain('too long to show');
  }
});

test.each([
  'auth hunter2',
  'HELLO 3 AUHT ada hunter2',
  'ACL SETUSER ada on >hunter2',
  'ACL SETUSR ada >hunter2',
  'ACL DRYRUN ada AUTH hunter2',
  'CONFIG SET maxmemory 1 tls-key-file-pass hunter2',
  'CONFIG SET requirepass=hunter2',
  'CONFG SET masterauth hunter2',
  'MIGRATE host 1 key 0 5 AUTH2 ada hunter2',
  'SET url redis://:hunter2@host',
])('%s loses its password', (line) => {
  expect(redacted(line.split(' '))).toMatch(/^(?!.*hunter2).* \(redacted\)$/);
});

test.each([
  'subscribe a',
  'MULTI',
  'WAIT 1 1',
  'CLIENT REPLY OFF',
  'ONCE t EX 5',
  'BLPOP a 0',
  'ONCE t BLMPOP 10 1 a LEFT',
  'XREADGROUP GROUP block streams BLOCK 0 STREAMS a >',
])('%s needs a lasting connection', (line) => {
  expect(refusalOf(line.split(' '))).toContain('lasting connection');
});

test.each(['flushDB async', 'ONCE t FLUSHDB', 'ONCE t EX 5 FLUSHDB'])('%s asks first', (line) => {
  expect(warningOf(line.split(' '), 3)).toBe('This deletes all keys of database 3.');
});

test.each([
  'GET flushall',
  'BLPOP a 0.5',
  'XREAD STREAMS block 0',
  'ONCE t INCR a',
  'CONFIG GET requirepass',
])('%s just runs', (line) => {
  const command = line.split(' ');
  expect(refusalOf(command) ?? warningOf(command, 0) ?? redacted(command)).toBeNull();
});
