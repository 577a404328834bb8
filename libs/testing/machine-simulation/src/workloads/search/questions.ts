// Each kind of query, with the naive scan that gives its answer.
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { Command } from '../../clients/call.ts';
import { numbersMax, tags, vectorOf, words } from './documents.ts';
import type { Document } from './documents.ts';

export type Entry = readonly [key: string, document: Document];

export interface Question {
  readonly command: Command;
  /** No other document affects the answer. */
  readonly matches: (document: Document) => boolean;
  /** The answer for these matches, which are sorted by their keys. */
  readonly scan: (matches: readonly Entry[]) => unknown;
  /** The answer in a reply of RESP2. */
  readonly answerIn: (reply: PlainReply[]) => unknown;
  /** The version of each key that a reply names. */
  readonly versionsIn?: (reply: PlainReply[]) => ReadonlyMap<string, number>;
}

type Filter = readonly [query: string, matches: Question['matches']];

function drawFilter(random: SeededRandom): Filter {
  const tag = random.pick(tags);
  const word = random.pick(words);
  const least = random.below(numbersMax);
  const has = ({ text }: Document) => text.split(' ').includes(word);
  return random.pick<Filter>([
    ['*', () => true],
    ['*', () => true],
    [`@tag:{${tag}}`, (one) => one.tag === tag],
    [`@n:[${least} +inf]`, (one) => one.n >= least],
    [word, has],
    [`${word.slice(0, 2)}* -@tag:{${tag}}`, (one) => has(one) && one.tag !== tag],
  ]);
}

const byNumber = (entries: readonly Entry[]) => entries.toSorted(([, a], [, b]) => a.n - b.n);

function versionsIn(reply: PlainReply[]): Map<string, number> {
  const keys = reply.flatMap((key, i) => (i % 2 === 1 ? [[key as string, i] as const] : []));
  return new Map(keys.map(([key, i]) => [key, Number((reply[i + 1] as string[])[1])]));
}

const hitsOf = (entries: readonly Entry[]) =>
  entries.flatMap(([key, { version }]) => [key, ['version', String(version)]]);

const listing = { answerIn: (reply: PlainReply[]) => reply, versionsIn };
const returning = ['RETURN', '1', 'version', 'DIALECT', '2'];

export function sortedSearch(index: string, [query, matches]: Filter, limit: number): Question {
  return {
    command: ['FT.SEARCH', index, query, 'SORTBY', 'n', 'LIMIT', '0', String(limit), ...returning],
    matches,
    scan: (all) => [all.length, ...hitsOf(byNumber(all).slice(0, limit))],
    ...listing,
  };
}

function nearest(index: string, [query, matches]: Filter): Question {
  const knn = `${query === '*' ? query : `(${query})`}=>[KNN 4 @vector $q AS d]`;
  const parameters = ['PARAMS', '2', 'q', vectorOf(0)];
  return {
    command: ['FT.SEARCH', index, knn, ...parameters, 'SORTBY', 'd', ...returning],
    matches,
    scan: (all) => [Math.min(4, all.length), ...hitsOf(byNumber(all).slice(0, 4))],
    ...listing,
  };
}

function sumsByNumber(index: string, [query, matches]: Filter): Question {
  const steps = 'GROUPBY 1 @n REDUCE SUM 1 @version AS sum SORTBY 2 @n ASC MAX 99 DIALECT 2';
  return {
    command: ['FT.AGGREGATE', index, query, ...steps.split(' ')],
    matches,
    scan(all) {
      const sums = new Map<number, number>();
      for (const [, { n, version }] of byNumber(all)) sums.set(n, (sums.get(n) ?? 0) + version);
      return [...sums].map(([n, sum]) => ['n', String(n), 'sum', String(sum)]);
    },
    answerIn: (reply) => reply.slice(1),
  };
}

function documentCount(index: string): Question {
  return {
    command: ['FT.INFO', index],
    matches: () => true,
    scan: (all) => all.length,
    answerIn: (reply) => Number(reply[reply.indexOf('num_docs') + 1]),
  };
}

function tagValues(index: string): Question {
  return {
    command: ['FT.TAGVALS', index, 'tag'],
    matches: ({ tag }) => tag !== null,
    scan: (all) => [...new Set(all.map(([, { tag }]) => tag))].sort(),
    answerIn: (reply) => reply,
  };
}

export function drawQuestion(random: SeededRandom, index: string): Question {
  const filter = drawFilter(random);
  return random.weighted([
    { weight: 6, question: sortedSearch(index, filter, random.pick([0, 3, 1000, 1000])) },
    { weight: 2, question: nearest(index, filter) },
    { weight: 2, question: sumsByNumber(index, filter) },
    { weight: 2, question: documentCount(index) },
    { weight: 0.5, question: tagValues(index) },
  ]).question;
}
