import { describe, expect, it } from '@jest/globals';
import { JsonArray, JsonValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import type { CommandCapacity } from '../table/capacity.ts';
import { RecordingReply } from '../testing/recording-reply.ts';
import { CommandRunner } from '../testing/run.ts';

const error = (part: string) => ({ error: expect.stringContaining(part) });
const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
const arrayOf = (size: number, element: string): string => `[${Array(size).fill(element).join()}]`;
const megabyte = `"${'x'.repeat(1e6)}"`;
const tooMuchMemory = error('needs more than 64 MiB of memory');

/** A server with the document `k`. `effects` has what replaces its last command for replicas. */
function serverWith(json: string, rules: Revision, more: Partial<CommandContext> = {}) {
  const runner = new CommandRunner(dataCommands);
  const { db, keyspace, nowMs, encodingLimits } = runner;
  db.put('k', JsonValue.parse(json));
  keyspace.revision = rules;
  const effects: (readonly string[])[] = [];
  const replaceAll = (commands: readonly (readonly string[])[]) => void effects.push(...commands);
  const context: CommandContext = {
    db,
    keyspace,
    nowMs,
    encodingLimits,
    random: () => 0,
    blocking: null,
    effects: { replaceAll, replace: (...commands) => replaceAll(commands) },
    ...more,
  };
  const run = (...args: string[]) => {
    const reply = new RecordingReply();
    effects.length = 0;
    try {
      (runner.table.resolve(args) as DataCommand).handler(context, args, reply);
      return reply.value();
    } catch (thrown) {
      if (thrown instanceof CommandError) return { error: thrown.message };
      throw thrown;
    }
  };
  const call = (name: string, ...args: string[]) => run(`JSON.${name}`, 'k', ...args);
  return { runner, context, effects, run, call, document: () => String(db.peek('k')) };
}

/** The reply and the document after a line, whose first word is the name without `JSON.`. */
function outcomeOf(json: string, line: string, rules: Revision, isRepeating = false) {
  const { call, document } = serverWith(json, rules, { isRepeating });
  return [call(...(line.split(' ') as [string])), document()];
}

describe('the fourth revision', () => {
  const twoTo63 = '9223372036854775808';
  const uint64Max = '18446744073709551615';

  it.each<[string, string, unknown, string, unknown, string]>([
    [
      `[${twoTo63}]`,
      'NUMINCRBY [0] 1',
      '9.223372036854776e18',
      '[9.223372036854776e18]',
      '9223372036854775809',
      '[9223372036854775809]',
    ],
    [
      '9223372036854775807',
      'NUMINCRBY . 1',
      error('overflow'),
      '9223372036854775807',
      twoTo63,
      twoTo63,
    ],
    [
      uint64Max,
      'NUMINCRBY . 1',
      '1.8446744073709552e19',
      '1.8446744073709552e19',
      error('overflow'),
      uint64Max,
    ],
    ['2', 'NUMPOWBY . 63', error('overflow'), '2', twoTo63, twoTo63],
    [
      '{"a":1}',
      String.raw`SET $["\u0061"] 5`,
      'OK',
      String.raw`{"a":1,"\\u0061":5}`,
      error('position 3'),
      '{"a":1}',
    ],
    ['["a"]', String.raw`GET $[?(@=="\u0061")]`, '[]', '["a"]', error('position 8'), '["a"]'],
    [
      '[[1],[2]]',
      'CLEAR $[0] $[1]',
      1,
      '[[],[2]]',
      error('wrong number of arguments'),
      '[[1],[2]]',
    ],
    ['[]', 'ARRAPPEND $ \x80', error('expected value'), '[]', error('UTF-8'), '[]'],
    ['1', 'SET $ [65504,0.3] FPHA FP16', 'OK', '[65500.0,0.3]', 'OK', '[65504.0,0.3]'],
  ])('on %s changes %s', (json, line, formerReply, formerJson, reply, after) => {
    expect(outcomeOf(json, line, revision.third)).toEqual([formerReply, formerJson]);
    expect(outcomeOf(json, line, revision.fourth)).toEqual([reply, after]);
  });

  it('keeps the escapes of quotes and backslashes in a path', () => {
    const { call } = serverWith(String.raw`{"\\n\"'":1}`, revision.fourth);
    expect(call('GET', String.raw`$["\\n\"\'"]`)).toBe('[1]');
  });

  it.each([
    ['{"a":1}', 'MSET $.b {"x":1} k $.b.x 2', '{"a":1,"b":{"x":2}}', '{"a":1,"b":{"x":1}}'],
    ['{"a":1}', 'MSET $.a 5 k $.no.such 2', '{"a":1}', '{"a":5}'],
    ['{"a":1}', 'MSET $.b 1 k $.b 2', '{"a":1,"b":2}', '{"a":1,"b":1}'],
    ['{"a":{"x":1}}', 'MSET $.a {} k $.a.x 2', '{"a":{"x":2}}', '{"a":{}}'],
    ['{"a":[1]}', 'MSET $.a {"0":1} k $.a[0] 2', '{"a":[1]}', '{"a":{"0":2}}'],
    ['[1,2]', 'MSET $[0] 2 k $[?(@==2)] 7', '[7,7]', '[2,7]'],
    ['[1]', 'MSET $[0] 2 k $ null', 'null', 'null'],
    ['[1,2]', `MSET $[0] ${nested(127)} k $[1] 3`, `[${nested(127)},3]`, '[1,3]'],
    ['[1,2]', 'ARRPOP $ x', '[1,2]', '[1]'],
    [`[${twoTo63},1]`, 'NUMINCRBY $[0] 1', '[9.223372036854776e18,1]', '[9223372036854775809,1]'],
    [
      `{"a":${twoTo63}}`,
      'NUMINCRBY $.a 1',
      '{"a":9.223372036854776e18}',
      '{"a":9.223372036854776e18}',
    ],
  ])('follows Redis on %s in %s', (json, line, formerJson, after) => {
    expect(outcomeOf(json, line, revision.third, true)[1]).toBe(formerJson);
    expect(outcomeOf(json, line, revision.fourth, true)[1]).toBe(after);
  });

  it.each([
    ['{"a":1}', 'MSET $.b {"x":1} k $.b.x 2'],
    [`{"a":${twoTo63}}`, 'NUMINCRBY a 1'],
    ['{"a":9223372036854775807,"b":"x","c":1}', 'NUMINCRBY $.* 1'],
  ])("gives a replica with Redis's rules equal data on %s after %s", (json, line) => {
    const master = serverWith(json, revision.fourth);
    const replica = serverWith(json, revision.fourth, { isRepeating: true });
    master.call(...(line.split(' ') as [string]));
    for (const effect of master.effects) expect(effect[0]).toBe('JSON.SET');
    for (const effect of master.effects) replica.run(...effect);
    expect(master.document()).not.toBe(json);
    expect(replica.document()).toBe(master.document());
  });
});

describe('the memory of a command', () => {
  it.each([
    ['SET', '0', megabyte],
    ['MERGE', '{}', `{"a":${megabyte}}`],
    ['ARRAPPEND', '[]', megabyte],
    ['STRAPPEND', '""', megabyte],
  ])('limits what %s multiplies, except for a followed server', (name, element, value) => {
    const json = arrayOf(70, element);
    const run = (rules: Revision, isRepeating = false) => {
      const { call, runner } = serverWith(json, rules, { isRepeating });
      return [call(name, '$[*]', value), (runner.db.peek('k') as JsonValue).memoryBytes > 7e7];
    };
    expect(run(revision.fourth)).toEqual([tooMuchMemory, false]);
    expect(run(revision.fourth, true)[1]).toBe(true);
    expect(run(revision.third)[1]).toBe(true);
  });

  it('counts all values of a command, before they are parsed', () => {
    const { call } = serverWith('[]', revision.fourth);
    // The parser would report the second comma.
    const text = `[,,${'[],'.repeat(600_000)}`;
    expect(call('SET', '$', text)).toEqual(tooMuchMemory);
    expect(call('ARRINDEX', '$', text)).toEqual(tooMuchMemory);
    const half = arrayOf(300_000, '[]');
    expect(call('ARRAPPEND', '$', half, half)).toEqual(tooMuchMemory);
    expect(serverWith('[]', revision.third).call('SET', '$', text)).toEqual(
      error('expected value'),
    );
  });

  it('leaves room to change 100,000 records, and forgets the matches of each test', () => {
    const { call } = serverWith(
      arrayOf(100_000, '{"a":1,"b":[1,2,3,4,5,6,7,8,9]}'),
      revision.fourth,
    );
    expect(call('SET', '$[?(@.b[*] == 1)].a', '2')).toBe('OK');
    expect(call('GET', '$[-1].a')).toBe('[2]');
    expect(call('GET', '$[*].b[*]')).toEqual(tooMuchMemory);
    expect(call('RESP')).toEqual(tooMuchMemory);
  });

  it('limits a document while data are on disk, which can still shrink and be read', () => {
    const { call, run, runner } = serverWith(arrayOf(40, '0'), revision.fourth);
    call('SET', '$[*]', megabyte);
    expect(call('ARRAPPEND', '$', ...Array<string>(30).fill('0'))).toEqual([70]);
    runner.keyspace.hasSizeLimits = true;
    expect(call('SET', '$[*]', megabyte)).toEqual(error("OOM the value of 'k' would take more"));
    runner.run('COPY', 'k', 'other');
    expect(run('JSON.MSET', 'k', '$[69]', '1', 'other', '$[69]', '1')).toEqual(tooMuchMemory);
    runner.keyspace.hasSizeLimits = false;
    expect(call('SET', '$[*]', megabyte)).toBe('OK');
    runner.keyspace.hasSizeLimits = true;
    expect(call('GET', '$')).toHaveLength(70 * (megabyte.length + 1) + 3);
    expect(call('SET', '$', arrayOf(300_000, '[]'))).toEqual(tooMuchMemory);
    expect(call('DEL', '$[0]')).toBe(1);
  });

  it('limits a reply that repeats values', () => {
    const { call, run } = serverWith(`[${megabyte},[[0]]]`, revision.fourth);
    const tooLong = error('the reply would take more than 64 MiB');
    const repeating = `$[0${',0'.repeat(70)}]`;
    expect(call('GET', repeating)).toEqual(tooLong);
    expect(call('RESP', repeating)).toEqual(tooLong);
    expect(call('GET', 'INDENT', megabyte.repeat(10))).toEqual(tooLong);
    expect(run('JSON.MGET', ...Array<string>(70).fill('k'), '$')).toEqual(tooLong);
    expect(call('GET', ...Array<string>(20).fill(`$${'.a'.repeat(30_000)}`))).toEqual(
      tooMuchMemory,
    );
  });

  it('makes a script pay for growth, and limits what it restores', () => {
    const paid = (rules: Revision) => {
      const { call, context } = serverWith(arrayOf(60, '0'), rules, { unpaidWork: 0 });
      call('SET', '$[*]', megabyte);
      return context.unpaidWork as number;
    };
    expect(paid(revision.fourth) - paid(revision.third)).toBeGreaterThan(30_000_000);

    const { run, runner } = serverWith('1', revision.fourth, { unpaidWork: 0 });
    const empty = JsonArray.of([]);
    runner.db.put('large', new JsonValue(JsonArray.from(600_000, () => empty)));
    const args = ['RESTORE', 'copy', '0', runner.run('DUMP', 'large') as string];
    expect(run(...args)).toEqual(tooMuchMemory);
    const { checkOnArrival } = runner.table.resolve(args) as DataCommand;
    const memory = { refusalOf: (bytes: number) => (bytes > 7e7 ? 'OOM' : null) };
    expect(checkOnArrival?.(args, memory, true)).toBe('OOM');
    expect(checkOnArrival?.(args, memory, false)).toBeNull();
    expect(runner.run(...args)).toBe('OK');
  });
});

describe('on a full node', () => {
  const capacity = { freeBytes: 2e6, fits: (bytes: number) => bytes <= 2e6 } as CommandCapacity;
  const document = arrayOf(3, megabyte);

  it.each<[string, string[]]>([
    ['a layout', ['JSON.GET', 'k', 'INDENT', ' '.repeat(1e6), '$']],
    ['overlapping paths', ['JSON.GET', 'k', '$', '$[*]', '$..*']],
    ['many keys', ['JSON.MGET', 'k', 'k', 'k', '$']],
  ])('a reply that grows through %s needs free memory, from the seventh revision', (_, args) => {
    const replyIn = (rules: Revision) => serverWith(document, rules, { capacity }).run(...args);
    expect(replyIn(revision.seventh)).toEqual(error('OOM the command needs more memory'));
    expect(String(replyIn(revision.sixth)).length).toBeGreaterThan(5e6);
  });

  it('a stored document can still be read', () => {
    const server = serverWith(document, revision.seventh, { capacity });
    expect(server.call('GET')).toBe(document);
    expect(server.run('JSON.MGET', 'missing', 'k', '.')).toEqual([null, document]);
  });
});
