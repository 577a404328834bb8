/** Search indexes over the values of `values.ts`, and the most demanding queries. */
import type { Command } from './values.ts';

const words = (line: string): Command => line.split(' ');
const fields = Array.from(
  { length: 40 },
  (_, i) => `f${i} ${i % 2 === 0 ? 'TEXT' : 'TAG'} SORTABLE`,
);

/** They cover all keys of database 0. */
export const creations: readonly Command[] = [
  `FT.CREATE hashes ON HASH SCHEMA ${fields.join(' ')}`,
  'FT.CREATE documents ON JSON SCHEMA $.a[*] AS f0 TEXT $.a[*] AS f1 TAG $.n AS n NUMERIC',
].map(words);

export function queriesOf(index: string): Command[] {
  return [
    `FT.SEARCH ${index} * LIMIT 0 10000`,
    `FT.SEARCH ${index} *xx* WITHSCORES NOCONTENT DIALECT 2`,
    `FT.SEARCH ${index} * SORTBY f0 RETURN 2 f0 f1 LIMIT 0 10000`,
    `FT.AGGREGATE ${index} * LOAD * LIMIT 0 10000`,
    `FT.AGGREGATE ${index} * LOAD 2 f0 f1 GROUPBY 0 REDUCE TOLIST 1 @f0 REDUCE COUNT_DISTINCT 1 @f1`,
    `FT.AGGREGATE ${index} * LOAD * WITHCURSOR COUNT 1`,
    `FT.TAGVALS ${index} f1`,
    `FT.INFO ${index}`,
  ].map(words);
}
