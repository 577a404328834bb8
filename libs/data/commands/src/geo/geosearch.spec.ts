import { describe, expect, it } from '@jest/globals';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';

describe('BYPOLYGON', () => {
  const runner = new CommandRunner(dataCommands);
  const search = (key: string, vertices: readonly number[]) =>
    runner.run('GEOSEARCH', key, 'BYPOLYGON', ...[vertices.length / 2, ...vertices].map(String));

  it('finds members far from the centre of a polygon around a pole', () => {
    runner.run('GEOADD', 'north', '0', '84.5', 'inside', '0', '83', 'outside');
    expect(search('north', [-170, 84, 170, 84, 170, 85, -170, 85])).toEqual(['inside']);
  });

  it('refuses more tests of edges than the limit', () => {
    for (let i = 0; i < 25_001; i++) runner.run('GEOADD', 'many', '0.5', '0.5', String(i));
    const vertices = Array.from({ length: 20_000 }, (_, i) => (i % 3) / 2);
    const args = ['GEOSEARCH', 'many', 'BYPOLYGON', '10000', ...vertices.map(String)];
    expect(runner.run(...args)).toEqual({ error: expect.stringContaining('exceed 250000000') });
  });
});
