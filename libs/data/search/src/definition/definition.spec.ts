import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { plainReply, ReplyDecoder, ReplyEncoder } from '@kiwi/resp-protocol';
import type { PlainReply, Reply } from '@kiwi/resp-protocol';
import * as fc from 'fast-check';
import { definitionBytesMax, fieldsMax } from '../limits.ts';
import { argumentsOfInfo } from './arguments-of-info.ts';
import { argumentsOf } from './definition-arguments.ts';
import { describeDefinition, describedPairs } from './describe-definition.ts';
import type { IndexDefinition } from './index-definition.ts';
import { alteredArguments, parseDefinition } from './parse-definition.ts';

const define = (line: string) => parseDefinition('idx', line.split(' '));

function errorOf(run: () => unknown): string | null {
  try {
    run();
    return null;
  } catch (error) {
    if (error instanceof CommandError) return error.message;
    throw error;
  }
}

function infoOf(definition: IndexDefinition, protocol: 2 | 3): PlainReply {
  const encoder = new ReplyEncoder();
  encoder.protocol = protocol;
  encoder.map(describedPairs);
  describeDefinition(definition, encoder);
  const decoder = new ReplyDecoder();
  decoder.feed(Buffer.from([encoder.take()].flat().join(''), 'latin1'));
  const reply = decoder.next() as Reply;
  expect(decoder.buffered).toBe(0);
  return plainReply(reply);
}

const flat = 'VECTOR FLAT 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2';
const everything =
  'ON JSON PREFIX 2 a: b: SCORE 0.5 STOPWORDS 2 der die SCHEMA ' +
  '$.t AS t TEXT WEIGHT 2.5 NOSTEM WITHSUFFIXTRIE INDEXEMPTY INDEXMISSING SORTABLE UNF ' +
  '$.t AS tag TAG SEPARATOR | CASESENSITIVE $.tags[*] AS tags TAG $.n NUMERIC SORTABLE UNF NOINDEX ' +
  '$.g AS g GEO $.v AS v VECTOR HNSW 14 TYPE FLOAT16 DIM 3 DISTANCE_METRIC COSINE ' +
  'M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20 EPSILON 0.01 INDEXMISSING';

describe('the arguments of FT.CREATE', () => {
  it('default to all hashes, with tags between commas', () => {
    expect(define('schema t text tag tag')).toMatchObject({
      keyType: 'HASH',
      prefixes: [''],
      score: 1,
      stopWords: null,
      fields: [
        { position: 0, name: 't', type: 'TEXT', weight: 1, isStemmed: true, isIndexed: true },
        { position: 1, name: 'tag', type: 'TAG', separator: ',', isCaseSensitive: false },
      ],
    });
  });

  it('keep every option', () => {
    expect(argumentsOf(define(everything)).join(' ')).toBe(everything);
    const further =
      'ON HASH FILTER @n>1 LANGUAGE german LANGUAGE_FIELD l SCORE_FIELD s INDEXALL ENABLE NOHL ' +
      'SCHEMA g GEOSHAPE FLAT v VECTOR SVS-VAMANA 8 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2 COMPRESSION LVQ4x8';
    expect(argumentsOf(define(`SKIPINITIALSCAN ${further}`)).join(' ')).toBe(further);
  });

  it('fold stop words, and may have none', () => {
    expect(define('STOPWORDS 1 Der SCHEMA t TEXT').stopWords).toEqual(new Set(['der']));
    expect(define('STOPWORDS 0 SCHEMA t TEXT').stopWords).toEqual(new Set());
  });

  it('tell fields from the options and types that they are called after', () => {
    const { fields } = define('SCHEMA a TEXT weight NUMERIC b TAG SORTABLE text TEXT');
    expect(fields.map(({ name }) => name)).toEqual(['a', 'weight', 'b', 'text']);
  });

  it.each([
    ['TEMPORARY 5 SCHEMA t TEXT', 'TEMPORARY is not supported'],
    ['SCHEMA t TEXT PHONETIC dm:en', 'Field `t`: PHONETIC is not supported'],
    ['LANGUAGE klingon SCHEMA t TEXT', 'Invalid language `klingon`'],
    ['SCHEMA v VECTOR SVS-VAMANA 8 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2 REDUCE 2', 'REDUCE needs'],
    ['t TEXT', 'Unknown argument `t`'],
    ['ON HASH', 'SCHEMA is missing'],
    ['ON LIST SCHEMA t TEXT', 'ON must be one of HASH, JSON'],
    ['PREFIX 9 a SCHEMA t TEXT', 'PREFIX has fewer than 9 arguments'],
    ['SCORE 2 SCHEMA t TEXT', 'SCORE must be a number from 0 to 1'],
    ['SCHEMA', 'Fields arguments are missing'],
    ['SCHEMA t', 'Field `t`: its type is missing'],
    ['SCHEMA t TEXT t TAG', 'Duplicate field in schema - t'],
    ['SCHEMA t TEXT WEIGHT nan', 'WEIGHT must be a number'],
    ['SCHEMA t TAG SEPARATOR ab', 'SEPARATOR must be one byte'],
    ['SCHEMA t TAG NOINDEX INDEXMISSING', 'exclude each other'],
    ['ON JSON SCHEMA $[ TAG', 'Field `$[`: invalid JSON path'],
    ['SCHEMA v VECTOR FLAT 4 TYPE FLOAT32 DIM 4', 'needs TYPE, DIM and DISTANCE_METRIC'],
    ['SCHEMA v VECTOR FLAT 2 DIM 0', 'DIM must be an integer from 1'],
    ['SCHEMA v VECTOR FLAT 2 M 16', 'FLAT does not support the option `M`'],
    ['SCHEMA v VECTOR FLAT 3 DIM 4 TYPE', 'the count of its names and values'],
    [`SCHEMA v ${flat} SORTABLE`, 'cannot be SORTABLE'],
  ])('are refused: %s', (line, message) => {
    expect(errorOf(() => define(line))).toContain(message);
  });

  it('have limits', () => {
    const fields = Array.from({ length: fieldsMax + 1 }, (_, i) => `f${i} TAG`).join(' ');
    expect(errorOf(() => define(`SCHEMA ${fields}`))).toContain(`up to ${fieldsMax} fields`);
    const long = 'f'.repeat(definitionBytesMax);
    expect(errorOf(() => define(`SCHEMA ${long} TAG`))).toContain(`${definitionBytesMax} bytes`);
  });

  it('are refused, or come back as the same definition, whatever is changed in them', async () => {
    const words = everything.split(' ');
    const change = fc.tuple(fc.nat(words.length), fc.nat(2), fc.subarray(words, { maxLength: 1 }));
    let accepted = 0;
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 3 }), (changes) => {
        const args = [...words];
        for (const [at, count, added] of changes) args.splice(at, count, ...added);
        if (errorOf(() => parseDefinition('idx', args)) !== null) return;
        accepted++;
        const definition = parseDefinition('idx', args);
        expect(parseDefinition('idx', argumentsOf(definition))).toEqual(definition);
      }),
      { numRuns: 1000 },
    );
    expect(accepted).toBeGreaterThan(100);
  });
});

describe('FT.ALTER', () => {
  const alter = (change: string) =>
    alteredArguments('idx', ['SCHEMA', 'a', 'TEXT'], change.split(' '));

  it('appends fields', () => {
    expect(alter('schema add b TAG weight NUMERIC').join(' ')).toBe(
      'SCHEMA a TEXT b TAG weight NUMERIC',
    );
  });

  it.each([
    ['SCHEMA b TAG', 'needs SCHEMA ADD'],
    ['SCHEMA ADD', 'Fields arguments are missing'],
    ['SCHEMA ADD a TAG', 'Duplicate field'],
    ['SCHEMA ADD NOSTEM b TAG', 'its type must be one of'],
    ['SCHEMA ADD nostem TEXT', 'cannot be called `nostem`'],
  ])('refuses %s', (change, message) => {
    expect(errorOf(() => alter(change))).toContain(message);
  });
});

describe('the description in FT.INFO', () => {
  const definition = define(`PREFIX 1 p: SCHEMA t AS u TEXT SORTABLE v ${flat}`);

  it('has flags behind the properties in RESP2', () => {
    expect(JSON.stringify(infoOf(definition, 2)).replaceAll('"', '').replaceAll(',', ' ')).toBe(
      '[index_name idx index_options [] ' +
        'index_definition [key_type HASH prefixes [p:] default_score 1 indexes_all false] attributes [' +
        '[identifier t attribute u type TEXT WEIGHT 1 SORTABLE] [identifier v attribute v ' +
        'type VECTOR algorithm FLAT data_type FLOAT32 dim 4 distance_metric L2]]]',
    );
  });

  it('has a list of flags in RESP3', () => {
    const [text] = (infoOf(definition, 3) as Map<string, PlainReply>).get(
      'attributes',
    ) as unknown[];
    const expected = {
      identifier: 't',
      attribute: 'u',
      type: 'TEXT',
      WEIGHT: '1',
      flags: ['SORTABLE'],
    };
    expect(text).toEqual(new Map(Object.entries(expected)));
  });

  it('is enough to make the index again', () => {
    const whole = define(
      `FILTER @t!='x' LANGUAGE german LANGUAGE_FIELD $.l SCORE_FIELD $.s NOHL ${everything} ` +
        '$.w VECTOR SVS-VAMANA 10 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2 COMPRESSION LeanVec4x8 REDUCE 2',
    );
    const info = [...(infoOf(whole, 2) as unknown[]), 'stopwords_list', ['der', 'die']];
    expect(parseDefinition('idx', argumentsOfInfo(info))).toEqual(whole);
  });

  it.each(['ON JSON SCHEMA $.t TEXT', 'SCHEMA n NUMERIC', 'SCHEMA t TAG CASESENSITIVE'])(
    'shows the UNF that SORTABLE implies in %s',
    (schema) => expect(String(infoOf(define(`${schema} SORTABLE`), 2))).toMatch(/SORTABLE,UNF$/),
  );

  it("leads to a refusal of what another server's index has beyond the subset", () => {
    const copy = (...properties: string[]) => {
      const attributes = [['identifier', 't', 'attribute', 't', 'type', 'TEXT']];
      const shown = ['key_type', 'HASH', 'prefixes', [''], ...properties];
      const info = ['index_definition', shown, 'attributes', attributes];
      return errorOf(() => parseDefinition('idx', argumentsOfInfo(info)));
    };
    expect(copy('score_field', '__score', 'indexes_all', 'false')).toBeNull();
    expect(errorOf(() => argumentsOfInfo('OK'))).toContain('unknown form');
  });
});
