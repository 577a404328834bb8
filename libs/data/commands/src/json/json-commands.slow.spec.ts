import { describe, expect, it } from '@jest/globals';
import { JsonValue } from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace, revision, visitContent } from '@kiwi/keyspace';
import type { ContentCursor, ReadonlyValue } from '@kiwi/keyspace';
import { drawPage, drawRest, MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { dataCommands } from '../data-commands.ts';
import { notEveryMember } from '../table/later-commands.ts';
import { CommandRunner } from '../testing/run.ts';
import { jsonDebug } from './json-type.ts';
import { power } from './values/arithmetic.ts';

const utf8 = (text: string): string => Buffer.from(text).toString('latin1');
const error = (part: string) => ({ error: expect.stringContaining(part) });
const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

/** `call` runs a JSON command on the key `k`. */
function withDocument(json: string) {
  const runner = new CommandRunner(dataCommands);
  const call = (name: string, ...args: string[]) => runner.run(`JSON.${name}`, 'k', ...args);
  expect(call('SET', '$', json)).toBe('OK');
  return { runner, call };
}

describe('JSON text', () => {
  it.each([
    [' { "2":1, "1":[ ], "__proto__":{}, "2":null } ', '{"2":null,"1":[],"__proto__":{}}'],
    ['[9223372036854775807,-9223372036854775808,18446744073709551615,9007199254740993]', null],
    [
      '[18446744073709551616,-9223372036854775809]',
      '[1.8446744073709552e19,-9.223372036854776e18]',
    ],
    [
      '[1.0,1e2,-0,1E15,1e16,0.00001,1e-6]',
      '[1.0,100.0,-0.0,1000000000000000.0,1e16,0.00001,1e-6]',
    ],
    [String.raw`"\u00e9\ud83d\ude00\/\u0041\u000A\u001F\"\\"`, utf8('"é😀/A\\n\\u001f\\"\\\\"')],
    [nested(128), null],
  ])('keeps the content of %s', (json, written) => {
    expect(withDocument(json).call('GET')).toBe(written ?? json);
  });

  it.each([
    ['', 'EOF while parsing a value at line 1 column 0'],
    ['x', 'expected value at line 1 column 1'],
    ['[1,\n]', 'trailing comma at line 2 column 1'],
    ['{a:1}', 'key must be a string at line 1 column 2'],
    ['{"a" 1}', 'expected `:` at line 1 column 6'],
    ['1 1', 'trailing characters at line 1 column 3'],
    ['01', 'invalid number'],
    ['1e999', 'number out of range'],
    ['"\n"', 'control character'],
    [String.raw`"\ud83d"`, 'unexpected end of hex escape'],
    ['"\xff"', 'UTF-8'],
    [nested(129), 'recursion limit exceeded'],
  ])('refuses %j', (json, message) => {
    expect(withDocument('1').call('SET', '$', json)).toEqual(error(message));
  });

  it('takes a layout', () => {
    const { call } = withDocument('{"a":[1,{}]}');
    expect(call('GET', 'INDENT', '>', 'newline', '|', 'SPACE', '_', '$')).toBe(
      '[|>{|>>"a":_[|>>>1,|>>>{}|>>]|>}|]',
    );
  });
});

describe('paths', () => {
  const { call } = withDocument(
    utf8(
      '{"a":[0,1,2,3],"o":{"a":"x","é \\"":5},"l":[{"n":1,"s":"Éa"},{"n":2.0,"s":"b7"},{}],"p":"^b"}',
    ),
  );

  it.each([
    ['$.a[-1]', '[3]'],
    ['$.a[9]', '[]'],
    ['$.a[2, 0,0]', '[2,0,0]'],
    ['$.a[1:-1]', '[1,2]'],
    ['$.a[::2]', '[0,2]'],
    [`$["o"]['é "', "a"]`, '[5,"x"]'],
    ['$.o.*', '["x",5]'],
    ['$..a', '[[0,1,2,3],"x"]'],
    ['$..[1].n', '[2.0]'],
    ['$.l[?(@.n == 2)].s', '["b7"]'],
    ['$.l[?(@.n != 1)]', '[{"n":2.0,"s":"b7"},{}]'],
    ['$.l[?@.n].n', '[1,2.0]'],
    ['$.l[?(@.n > $.a[1])].n', '[2.0]'],
    ['$.l[?(@.s < "c")].n', '[2.0]'],
    ['$.a[?(@ == 0 || @ >= 1 && @ < 2)]', '[0,1]'],
    ['$.a[?((@ == 0 || @ > 2) && @ > 0)]', '[3]'],
    ['$.l[?(@.s =~ "(?i)^é.$")].n', '[1]'],
    [String.raw`$.l[?(@.s =~ "\d")].n`, '[2.0]'],
    ['$.l[?(@.s =~ $.p)].n', '[2.0]'],
    // Later releases of the engine refuse this depth, but old log entries must keep their results.
    [`$.l[?(@.s =~ "${'('.repeat(300)}7${')'.repeat(300)}")].n`, '[2.0]'],
    ['o.a', '"x"'],
    ['.l[*].n', '1'],
    ['["a"][1]', '1'],
    ['.nowhere', error('ERR Path does not exist')],
    ['$.a[', error('position 4')],
    ['$.a[::0]', error('expected one of the following')],
    ['$.l[?(@.s =~ "(")]', error('invalid regular expression')],
    [`$.l[?(@.s =~ "(?:${'a'.repeat(30)}){999}")]`, error('20000 instructions')],
    [`$[?${'('.repeat(40)}@${')'.repeat(40)}]`, error('nested up to 32')],
  ])('%s', (path, expected) => {
    expect(call('GET', utf8(path))).toEqual(expected);
  });

  it('come back by name if there are several', () => {
    expect(call('GET', '.p', 'o.a', '.p')).toBe('{".p":"^b","o.a":"x"}');
    expect(call('GET', '.p', '$.x')).toBe('{".p":["^b"],"$.x":[]}');
  });

  it('end at the limit of work', () => {
    const { runner, call: deep } = withDocument(nested(100));
    expect(deep('DEL', `$${'..*'.repeat(8)}`)).toEqual(error('64 MiB of memory'));
    runner.keyspace.revision = revision.third;
    expect(deep('DEL', `$${'..*'.repeat(8)}`)).toEqual(error('units of work'));
    const { call: long } = withDocument(`["${'a'.repeat(100_000)}!"]`);
    expect(long('GET', '$[?(@ =~ "^(a+)+$")]')).toBe('[]');
    expect(long('GET', '$[?(@ =~ "(a?){900}b")]')).toEqual(error('units of work'));
  });
});

describe('JSON commands', () => {
  const document = '{"a":[1,2,3],"o":{"a":[],"n":1.5},"n":2,"s":"x\\n","t":true}';
  const edited = (from: string, to: string): string => document.replace(from, to);

  it.each<[string, unknown, string | null]>([
    ['SET $.z 1', 'OK', edited('true', 'true,"z":1')],
    ['SET $.z 1 XX', null, document],
    ['SET $.n 1 NX', null, document],
    ['SET $..n 7', 'OK', edited('1.5},"n":2', '7},"n":7')],
    ['SET $.x.y 1', null, document],
    ['SET $..x 1', error('wrong static path'), document],
    ['SET $.a[3] 1', error('index out of bounds'), document],
    ['SET $ [[1,0.1234567,2049],[1,"a"]] FPHA fp16', 'OK', '[[1.0,0.1235,2048.0],[1,"a"]]'],
    ['SET $ [1e5] FPHA FP16', error('value out of range'), document],
    [`SET $.o.a ${nested(127)}`, error('recursion limit exceeded'), document],
    [
      'MERGE $ {"a":null,"o":{"a":{"b":null}}}',
      'OK',
      edited('"a":[1,2,3],"o":{"a":[]', '"o":{"a":{}'),
    ],
    ['MSET $.n 5 k $.o.n 6', 'OK', edited('1.5},"n":2', '6},"n":5')],
    ['MSET $.n 5 other $.a 1', error('created at the root'), document],
    ['MSET $.n 5 k $.x.y 1', error('does not exist'), document],
    ['MGET other $.n', ['[2]', null], document],
    ['DEL $.a[0,2,0]', 2, edited('1,2,3', '2')],
    ['FORGET $..*', 5, null],
    ['DEL', 1, null],
    ['CLEAR $..*', 3, '{"a":[],"o":{},"n":0,"s":"x\\n","t":true}'],
    ['TOGGLE $.*', [null, null, null, null, 0], edited('true', 'false')],
    ['TOGGLE t', 'false', edited('true', 'false')],
    ['NUMINCRBY $..n 0.5', '[2.5,2.0]', edited('1.5},"n":2', '2.0},"n":2.5')],
    [
      'NUMMULTBY n 4611686018427387903',
      '9223372036854775806',
      edited(':2', ':9223372036854775806'),
    ],
    ['NUMMULTBY $.a[*] 9223372036854775807', error('numeric overflow'), document],
    ['NUMMULTBY $..n 1e308', error('not a number'), document],
    ['NUMPOWBY $..n 2', '[4,2.25]', edited('1.5},"n":2', '2.25},"n":4')],
    ['NUMINCRBY s 1', error('does not contains a number'), document],
    ['STRAPPEND $.s "\\u00e9"', [4], edited('\\n', utf8('\\né'))],
    ['STRAPPEND $.s 1', error('expected string but found integer'), document],
    ['STRLEN s', 2, document],
    ['ARRAPPEND $..a 8 9', [5, 2], edited('3],"o":{"a":[', '3,8,9],"o":{"a":[8,9')],
    ['ARRINSERT a -1 8', 4, edited('2,3', '2,8,3')],
    ['ARRINSERT $..a 1 8', error('index out of bounds'), document],
    ['ARRINDEX $..a 3', [2, -1], document],
    ['ARRINDEX a 3.0', -1, document],
    ['ARRINDEX a 3 0 -1', -1, document],
    ['ARRLEN $.*', [3, null, null, null, null], document],
    ['ARRLEN o', error('not an array'), document],
    ['ARRPOP $..a', ['3', null], edited(',3', '')],
    ['ARRPOP a -9', '1', edited('1,', '')],
    ['ARRTRIM $..a 1 99', [2, 0], edited('1,', '')],
    ['OBJKEYS $["o","n"]', [['a', 'n'], null], document],
    ['OBJLEN', 5, document],
    ['OBJLEN x', null, document],
    ['TYPE $..n', ['integer', 'number'], document],
    ['RESP o', ['{', 'a', ['['], 'n', '1.5'], document],
  ])('%s', (line, reply, after) => {
    const { runner, call } = withDocument(document);
    const events: string[] = [];
    runner.keyspace.listenToKeyEvents({
      keyEvent: (kind, event) => void (kind === 'd' && events.push(event)),
    });
    const [name, ...args] = line.split(' ') as [string];
    expect(call(name, ...args)).toEqual(reply);
    expect(call('GET')).toBe(after);
    const event = `json.${name.toLowerCase().replace('forget', 'del')}`;
    expect([...new Set(events)]).toEqual(after === document ? [] : [event]);
  });

  it('change a match inside another one first', () => {
    const { call } = withDocument('[[1],[2,[3]]]');
    expect(call('ARRINSERT', '$..*', '0', '0')).toEqual([2, 3, null, null, 2, null]);
    expect(call('GET')).toBe('[[0,1],[0,2,[0,3]]]');
  });

  it('reply with numbers and nested types in RESP3', () => {
    const { runner } = withDocument(document);
    expect(runner.raw(3, 'JSON.NUMINCRBY', 'k', '$..n', '1')).toBe('*2\r\n:3\r\n,2.5\r\n');
    expect(runner.raw(3, 'JSON.TYPE', 'k', '$.a')).toBe('*1\r\n*1\r\n$5\r\narray\r\n');
    expect(runner.raw(3, 'JSON.TYPE', 'other')).toBe('*1\r\n_\r\n');
  });

  it('work on keys like those of other types', () => {
    const { runner, call } = withDocument(document);
    runner.run('EXPIRE', 'k', '9');
    runner.run('COPY', 'k', 'copy');
    call('SET', '$', '1');
    expect(runner.run('TTL', 'k')).toBe(9);
    expect(runner.run('JSON.GET', 'copy')).toBe(document);
    expect(runner.run('TYPE', 'k')).toBe('ReJSON-RL');
    expect(runner.run('JSON.DEBUG', 'MEMORY', 'copy', '$.n')).toEqual([10]);
    runner.run('SET', 'k', '1');
    expect(runner.run('SCAN', '0', 'TYPE', 'ReJSON-RL', 'COUNT', '99')).toEqual(['0', ['copy']]);
    expect(call('SET', '$', '1')).toEqual(error('wrong Redis type'));
  });

  it('refuse a document or a reply beyond the limit', () => {
    const { runner, call } = withDocument(`["${'a'.repeat(1_000_000)}"${',0'.repeat(600)}]`);
    runner.keyspace.revision = revision.third;
    expect(call('GET', `$[0${',0'.repeat(600)}]`)).toEqual(error('up to 500000000 bytes'));
    expect(call('SET', '$[*]', call('GET', '[0]') as string)).toEqual(error('up to 500000000'));
    expect(call('GET', '[1]')).toBe('0');
  });

  it('wait for the second revision', () => {
    const { runner, call } = withDocument('1');
    runner.keyspace.revision = revision.first;
    expect(call('SET', '$', '2')).toEqual({ error: notEveryMember });
  });

  it.each([
    [2, 0.5, Math.SQRT2],
    [390_625, 3, Number(390_625n ** 3n)],
    [94_906_267, 2, Number(94_906_267n ** 2n)],
    [10, 308, 1e308],
    [10, -300, 1e-300],
    [2, -1074, Number.MIN_VALUE],
    [-2, -3, -0.125],
    [1, 1e300, 1],
    [10, 309, Infinity],
    [-8, 0.5, NaN],
  ])('round %d to the power of %d correctly', (base, exponent, result) => {
    expect(power(base, exponent)).toBe(result);
  });
});

describe('a large document', () => {
  it('writes little into a checkpoint after a small change', () => {
    const rows = Array.from({ length: 20_000 }, (_, id) => ({ id, name: 'n'.repeat(30) }));
    const { runner, call } = withDocument(JSON.stringify({ rows, blob: 'b'.repeat(1e6) }));
    new MemoryCheckpoint().write(runner.keyspace.beginCut());
    call('SET', '$.rows[777].id', '0');
    const pages = drawRest(runner.keyspace.beginCut());
    expect(pages.reduce((bytes, [, data]) => bytes + data.length, 0)).toBeLessThan(10_000);
  });

  it.each([1, 2])('equals a model, also in checkpoints written meanwhile: seed %d', (seed) => {
    const random = new SeededRandom(seed);
    const model = { list: [] as unknown[], map: {} as Record<string, unknown> };
    const { runner, call } = withDocument(JSON.stringify(model));
    const value = (): unknown =>
      random.pick([1, 0.5, 'a\n', [{}], 's'.repeat(random.below(9000)), Array(200).fill('text')]);
    const step = (): void => {
      const { list, map } = model;
      const at = random.below(list.length);
      const name = `m${random.below(400)}`;
      const next = value();
      const kind = random.below(100);
      if (kind < 15) {
        const added = [next, ...Array.from({ length: random.pick([0, 3, 900]) }, (_, i) => i)];
        call('ARRINSERT', 'list', String(at), ...added.map((one) => JSON.stringify(one)));
        list.splice(at, 0, ...added);
      } else if (kind < 17) {
        const end = at + random.below(list.length);
        call('ARRTRIM', 'list', String(at), String(end));
        model.list = list.slice(at, end + 1);
      } else if (kind < 25) {
        call('DEL', `$.list[${at}:${at + 100}]`);
        list.splice(at, 100);
      } else if (kind < 35 && list.length > 0) {
        call('SET', `$.list[${at},0]`, JSON.stringify(next));
        list[at] = list[0] = next;
      } else if (kind < 50) {
        call('DEL', `$.map.${name}`);
        Reflect.deleteProperty(map, name);
      } else {
        map[name] = kind < 55 ? next : kind;
        call('SET', `$.map.${name}`, JSON.stringify(map[name]));
      }
    };
    const checkpoint = new MemoryCheckpoint();
    for (let round = 0; round < 12; round++) {
      for (let i = 0; i < 40; i++) step();
      const atCut = JSON.stringify(model);
      const cut = runner.keyspace.beginCut();
      const pages = [];
      for (let i = 0; i < 20; i++) {
        step();
        pages.push(drawPage(cut));
      }
      checkpoint.commit(cut, [...pages.filter((page) => page !== null), ...drawRest(cut)]);
      const loaded = new Keyspace();
      checkpoint.loadInto(loaded);
      expect(String(loaded.databases[0]?.lookup('k') as JsonValue) === atCut).toBe(true);

      const held = runner.db.lookup('k');
      const fresh = JsonValue.parse(JSON.stringify(model));
      expect(call('GET') === JSON.stringify(model)).toBe(true);
      expect((held as JsonValue).memoryBytes).toBe(fresh.memoryBytes);
      expect(pagesOf(held as JsonValue) === pagesOf(fresh)).toBe(true);
      if (round % 4 === 3) {
        checkpoint.loadInto(runner.keyspace);
        Object.assign(model, JSON.parse(atCut));
      }
      if (round === 9)
        call('SET', '$', JSON.stringify(Object.assign(model, { list: [], map: {} })));
    }
  });
});

it('tells cluster clients that the key of JSON.DEBUG has no fixed position', () => {
  expect(jsonDebug.flags).toEqual(['readonly', 'movablekeys']);
});

/** What a digest sees of a value. */
function pagesOf(value: ReadonlyValue): string {
  const seen: unknown[] = [];
  const see = (...facts: unknown[]): void => void seen.push(...facts);
  for (let cursor: ContentCursor | null = []; cursor !== null;) {
    cursor = visitContent(value, cursor, { element: see, member: see, detail: see });
  }
  return seen.join();
}
