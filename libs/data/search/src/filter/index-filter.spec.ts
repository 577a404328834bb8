import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { HashValue, JsonValue } from '@kiwi/datatypes';
import * as fc from 'fast-check';
import { parseDefinition } from '../definition/parse-definition.ts';
import { QueriedIndex } from '../testing/queried-index.ts';
import { checkFilter, verdictOfFilter } from './index-filter.ts';

const define = (filter: string, rest = 'SCHEMA years AS age NUMERIC') =>
  parseDefinition('i', ['FILTER', filter, ...rest.split(' ')]);
const ann = HashValue.of(['years', '30', 'name', 'Ann']);

describe('FILTER of FT.CREATE', () => {
  it.each([
    ['@age > 16 && @years == 30', true],
    ['@name == "ann"', false],
    ['startswith(@__key, "user:")', true],
    ['@city != "Oslo"', false],
    ['!exists(@city) || @city != "Oslo"', true],
  ])('sees the key and all fields of a hash: %s', (filter, verdict) => {
    expect(verdictOfFilter(define(filter), 'user:1', ann)).toBe(verdict);
  });

  it('reports a value that does not fit as a failure', () => {
    expect(verdictOfFilter(define('@name > 1'), 'k', ann)).toMatchObject({
      kind: 'unindexable',
      reason: 'FILTER: the operator > got a value that is not a number',
    });
  });

  it('sees the fields of a JSON schema, and refuses other names', () => {
    const schema = 'ON JSON SCHEMA $.a.b AS b TAG NOINDEX';
    expect(
      verdictOfFilter(define('@b == "x"', schema), 'k', JsonValue.parse('{"a":{"b":"x"}}')),
    ).toBe(true);
    expect(() => checkFilter(define('@a == 1', schema))).toThrow('`a`, which is not in the schema');
  });

  it('gives the replies and scores of an index that has only the chosen documents', async () => {
    const fields = fc.record(
      { n: fc.nat(5), t: fc.constantFrom('fox', 'red fox', 'hen') },
      { requiredKeys: ['t'] },
    );
    const writes = fc.array(fc.tuple(fc.constantFrom(...'abcde'), fields), { minLength: 8 });
    await fc.assert(
      fc.property(writes, fc.nat(5), (history, bound) => {
        const index = new QueriedIndex(`FILTER @n<=${bound}&&@__key!='c' SCHEMA t TEXT`, {}, 2);
        for (const [key, value] of history) index.write(key, value);
        const chosen = [...new Map(history)].filter(
          ([key, { n = NaN }]) => n <= bound && key !== 'c',
        );
        const plain = new QueriedIndex('SCHEMA t TEXT', Object.fromEntries(chosen));
        expect(index.ask('search', '~fox WITHSCORES')).toEqual(
          plain.ask('search', '~fox WITHSCORES'),
        );
      }),
      { numRuns: 50 },
    );
  });

  it('is refused, or has a verdict for every value, whatever is changed in it', async () => {
    const tokens =
      'exists( @name ) && ( @age % 7 >= 2 || ! contains( lower( @name ) , substr( @__key , 0 , @age ) ) )'.split(
        ' ',
      );
    const others =
      `"%s" '%Y' null inf -1 1e308 ^ format( split( timefmt( parsetime( geodistance( month( \\ " @`.split(
        ' ',
      );
    const change = fc.tuple(
      fc.nat(tokens.length),
      fc.nat(1),
      fc.constantFrom('', ...tokens, ...others),
    );
    const text = fc.oneof(fc.string(), fc.integer().map(String), fc.double().map(String));
    const verdicts = new Set<unknown>();
    await fc.assert(
      fc.property(
        fc.array(change, { minLength: 1, maxLength: 2 }),
        text,
        text,
        (changes, years, name) => {
          const changed = [...tokens];
          for (const [at, count, added] of changes) changed.splice(at, count, added);
          const definition = define(changed.join(' '));
          try {
            checkFilter(definition);
          } catch (error) {
            return expect(error).toBeInstanceOf(CommandError);
          }
          const verdict = verdictOfFilter(
            definition,
            'k',
            HashValue.of(['years', years, 'name', name]),
          );
          verdicts.add(typeof verdict === 'object' ? verdict.kind : verdict);
        },
      ),
      { numRuns: 3000 },
    );
    expect(verdicts).toEqual(new Set([true, false, 'unindexable']));
  });
});
