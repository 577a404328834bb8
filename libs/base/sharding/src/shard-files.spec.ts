import { expect, it } from '@jest/globals';
import { checkShardFiles, pinnedAux, slotsAux } from './shard-files.ts';

/** A file has its slots, then perhaps its pinned databases. `-` has neither. */
function check(foundingCount: number, ...files: string[]) {
  const fieldsOf = (file: string) => {
    const values = file === '-' ? [] : file.split(' ');
    return new Map(values.map((value, i) => [i === 0 ? slotsAux : pinnedAux, value]));
  };
  return checkShardFiles(files.map(fieldsOf), foundingCount);
}

it('the files of a cluster that is as it was founded need no fields', () => {
  expect(check(2, '-', '-')).toBeNull();
});

it('the files of a cluster whose slots have moved name its pinned databases', () => {
  expect(check(1, '0-9,20-16383 1,2', '10-19 1,2')).toEqual([1, 2]);
  expect(check(2, '0-99', '-', '100-8191')).toEqual([]);
});

it.each([
  ['twice', 1, ['-', '10-19']],
  ['not at all', 1, ['0-9,20-16383', '-']],
  ['in a shard that was not asked', 1, ['0-8191']],
  ['twice, and others not at all', 2, ['10-8201', '-']],
])('files with some slots %s are refused', (_, foundingCount, files) => {
  expect(() => check(foundingCount, ...files)).toThrow('slots have moved');
});

it('files from before and after a change of the pinned databases are refused', () => {
  expect(() => check(2, '0-8191 1', '-')).toThrow('pinned databases have changed');
});
