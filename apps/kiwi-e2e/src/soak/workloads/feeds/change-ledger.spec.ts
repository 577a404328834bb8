import { expect, it } from '@jest/globals';
import { ChangeLedger } from './change-ledger.ts';

const ledger = new ChangeLedger();
for (const outcome of [
  'acknowledged',
  'refused',
  'unknown',
  'acknowledged',
  'acknowledged',
] as const)
  ledger.settle(ledger.begin('k'), outcome);

const recordsOf = (values: string) =>
  [...values].map((value, i) => ({ id: `1-${i}`, key: 'k', value }));

it.each([
  [['034'], []],
  [['0324'], []],
  [['04'], ['missed']],
  [['0334'], ['repeated']],
  [['0134'], ['invented']],
  [['304'], ['disordered']],
  [['0342'], ['divergent']],
  [['034', '0234'], ['divergent']],
])('readers that got the writes %j have the faults %j', (readers, expected) => {
  const faults = ledger.faultsOf(readers.map(recordsOf), new Map([['k', '4']]));
  expect(Object.entries(faults).flatMap(([name, count]) => (count > 0 ? [name] : []))).toEqual(
    expected,
  );
});
