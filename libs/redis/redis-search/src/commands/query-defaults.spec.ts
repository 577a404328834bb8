import { afterEach, expect, it } from '@jest/globals';
import { SearchServers } from '../testing/search-servers.ts';

const servers = new SearchServers();
afterEach(servers.stopAll);

it('logs the default dialect, which applies unless a query names another', async () => {
  const { all, ask, context } = await servers.start();
  await all(['FT.CREATE i SCHEMA t TEXT u TEXT', 'HSET a t red u car']);
  const count = (...rest: string[]) =>
    ask(['FT.SEARCH', 'i', '@t:red car', 'LIMIT', '0', '0', ...rest]);
  expect(await count()).toEqual([0]);
  expect(await ask('FT.CONFIG SET default_dialect 2')).toBe('OK');
  expect([await count(), await count('DIALECT', '1')]).toEqual([[1], [0]]);
  expect(await ask('FT.AGGREGATE i $w LOAD 1 t PARAMS 2 w red')).toEqual([1, ['t', 'red']]);
  expect(context.parameters.has('search-default-dialect')).toBe(true);
  await ask('CONFIG SET search-default-dialect 3');
  expect(await ask('FT.CONFIG GET DEFAULT_DIALECT')).toEqual([['DEFAULT_DIALECT', '3']]);
});

it('ends a query at the default time-out', async () => {
  const { all, ask, fill } = await servers.start();
  await fill(3_000);
  await all(['FT.CREATE i SCHEMA n NUMERIC', 'FT.INFO i', 'FT.CONFIG SET TIMEOUT 1']);
  const steps = 'APPLY timefmt(@n) AS m '.repeat(20);
  const query = `FT.AGGREGATE i * LOAD 1 n ${steps}GROUPBY 0 REDUCE COUNT_DISTINCT 1 @m AS c`;
  expect(await ask(query)).toMatch(/^-Timeout/);
  expect(await ask(`${query} TIMEOUT 0`)).toEqual([1, ['c', '3000']]);
});

it('refuses a default until the log of the parameters has switched, even if its own has', async () => {
  const { ask, context } = await servers.start();
  Object.defineProperty(context.parameters.log, 'isEnabled', { value: false });
  expect(await ask('FT.CONFIG SET DEFAULT_DIALECT 2')).toMatch(/^-.*member/);
  expect(await ask('FT.CONFIG GET DEFAULT_DIALECT')).toEqual([['DEFAULT_DIALECT', '1']]);
});

it('accepts only values that are in force', async () => {
  const { ask } = await servers.start();
  expect(await ask('FT.CONFIG SET ON_TIMEOUT FAIL')).toBe('OK');
  for (const change of ['ON_TIMEOUT return', 'DEFAULT_DIALECT 0', 'TIMEOUT null', 'NOGC true']) {
    expect(await ask(`FT.CONFIG SET ${change}`)).toMatch(/^-ERR /);
  }
  expect(await ask('FT.CONFIG GET *')).toContainEqual(['DEFAULT_DIALECT', '1']);
  expect(await ask('FT.CONFIG GET NOGC')).toEqual([]);
});
