import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { inSoak } from '@kiwi/test-needs';
import * as fc from 'fast-check';
import { parseDefinition } from '../definition/parse-definition.ts';
import { foldCase } from '../text/fold-case.ts';
import { parseQuery } from './parse-query.ts';
import { childrenOf } from './query-tree.ts';
import type { ParsedQuery, QueryNode } from './query-tree.ts';

const definition = parseDefinition(
  'idx',
  (
    'STOPWORDS 1 the SCHEMA f TEXT NOSTEM t TAG CASESENSITIVE INDEXMISSING n NUMERIC p GEO ' +
    'v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2'
  ).split(' '),
);

function parse(text: string, dialect: number, value = 'aaaa'): ParsedQuery {
  return parseQuery(text, definition, { dialect, parameters: new Map([['q', value]]) });
}

const dialects = fc.constantFrom(1, 2);
const anyByte = fc.nat(255).map((byte) => String.fromCharCode(byte));
const syntax = fc.constantFrom(
  ...`( ) | - ~ * % " ' \\ { } [ ] : ; $ @ => , . w' the x 1 -1 inf $q @f: @t:{ @n:[ @n> KNN AS`.split(
    ' ',
  ),
  ' ',
);
const anyText = fc.string({ unit: fc.oneof(anyByte, syntax), minLength: 1, maxLength: 8 });

const samples = [
  'x -(y | "z the w") ~@f:(pre* | *fix | %%uzzy%%)=>{$weight: 2; $slop: 1; $inorder: true}',
  '@t:{a\\-b | c d | "e" | f*} @n:[(1 +inf] | @p:[1 2 3 km] -ismissing(@t)',
  "(@n>=1 w'a?' $q @v:[VECTOR_RANGE 1 $q]=>{$yield_distance_as: r})=>[KNN 3 @v $q AS d]",
];

/** A good query with a few changes, which gets much further than random bytes do. */
const damaged = fc
  .tuple(
    fc.constantFrom(...samples),
    fc.array(fc.tuple(fc.nat(90), fc.nat(6), fc.oneof(syntax, anyByte)), { maxLength: 3 }),
  )
  .map(([sample, changes]) =>
    changes.reduce(
      (text, [at, cut, added]) => text.slice(0, at) + added + text.slice(at + cut),
      sample,
    ),
  );

/** Whether a tree has what the evaluation relies on. */
function isSound(node: QueryNode): boolean {
  const types = {
    tag: 'TAG',
    numeric: 'NUMERIC',
    geo: 'GEO',
    shape: 'GEOSHAPE',
    vectorRange: 'VECTOR',
    missing: 'TAG',
  };
  if ('field' in node && definition.fields[node.field]?.type !== types[node.kind]) return false;
  if ('children' in node && node.children.length < 2) return false;
  return !Object.values(node).some(Number.isNaN) && childrenOf(node).every(isSound);
}

const escaped = (text: string) => text.replace(/[^A-Za-z0-9\x80-\xff]/g, '\\$&');
const wordNode = (word: string): QueryNode => ({ kind: 'word', fields: [0], word, stem: null });
const tagNode = (tag: string): QueryNode => ({ kind: 'tag', field: 1, tags: [tag], patterns: [] });

type Written = readonly [text: string, tree: QueryNode];

/** Trees, each with a text that has parentheses around every operand. */
const { written } = fc.letrec<{ written: Written }>((tie) => {
  const several = fc.array(tie('written'), { minLength: 2, maxLength: 3 });
  const joined = (all: Written[], operator: string) =>
    all.map(([text]) => `(${text})`).join(operator);
  const trees = (all: Written[]) => all.map(([, tree]) => tree);
  return {
    written: fc.oneof(
      { maxDepth: 3 },
      anyText.map((text): Written => [`x${escaped(text)}`, wordNode(foldCase(`x${text}`))]),
      anyText.map((text): Written => [`@t:{${escaped(text)}}`, tagNode(text)]),
      tie('written').map(([text, child]): Written => [`-(${text})`, { kind: 'not', child }]),
      several.map((all): Written => [joined(all, '|'), { kind: 'or', children: trees(all) }]),
      several.map((all): Written => [
        joined(all, ' '),
        { kind: 'and', children: trees(all), slop: null, inOrder: false },
      ]),
    ),
  };
});

describe('the parser of queries', () => {
  it('gives a sound tree or an error with a place, for any text', async () => {
    const numRuns = inSoak(500_000, 5000);
    let parsed = 0;
    await fc.assert(
      fc.property(fc.oneof(anyText, damaged), dialects, (text, dialect) => {
        try {
          const { root } = parse(text, dialect);
          parsed++;
          return isSound(root);
        } catch (error) {
          if (!(error instanceof CommandError)) throw error;
          return (
            Number(/^ERR [\w ]+ at offset (\d+) near .+$/.exec(error.message)?.[1]) <= text.length
          );
        }
      }),
      { numRuns },
    );
    expect(parsed / numRuns).toBeGreaterThan(0.1);
  });

  it('reads back every tree, with any escaped bytes in its words and tags', async () => {
    await fc.assert(
      fc.property(written, dialects, ([text, tree], dialect) => {
        expect(parse(text, dialect).root).toEqual(tree);
      }),
      { numRuns: inSoak(20_000, 300) },
    );
  });

  it('takes a parameter as one word or tag, whatever it contains', async () => {
    await fc.assert(
      fc.property(fc.oneof(anyText, damaged), (value) => {
        for (const given of [value.replaceAll('\\', '\\\\'), escaped(value)]) {
          expect(parse('$q', 2, given)).toEqual({ root: wordNode(foldCase(value)), knn: null });
          expect(parse('@t:{$q}', 2, given)).toEqual({ root: tagNode(value), knn: null });
        }
      }),
      { numRuns: inSoak(20_000, 300) },
    );
  });
});
