import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { formatQuantity, parseQuantity } from './quantity.ts';
import type { Unit } from './quantity.ts';

describe('A quantity', () => {
  it.each<[string, Unit | undefined, number]>([
    ['7379', undefined, 7379],
    ['1_000', undefined, 1000],
    ['0x10', undefined, 16],
    ['1e3', undefined, 1000],
    ['2gb', 'bytes', 2_147_483_648],
    ['2GB', 'bytes', 2_147_483_648],
    ['2g', 'bytes', 2_000_000_000],
    ['512Mi', 'bytes', 536_870_912],
    ['1.5gb', 'bytes', 1_610_612_736],
    ['100', 'bytes', 100],
    ['5s', 'ms', 5_000],
    ['5 s', 'ms', 5_000],
    ['1.5s', 'ms', 1_500],
    ['2m', 's', 120],
    ['1d', 'minutes', 1_440],
    ['5000ms', 's', 5],
  ])('reads %j in %s as %i', (text, unit, value) => {
    expect(parseQuantity(text, unit)).toBe(value);
  });

  it.each<[string, Unit | undefined]>([
    ['', undefined],
    ['many', undefined],
    ['2gb', undefined],
    ['1.5', 'bytes'],
    ['5s', 'bytes'],
    ['5gb', 'ms'],
    ['1500ms', 's'],
    ['1,5gb', 'bytes'],
    ['10%', 'bytes'],
    ['1constructor', 'bytes'],
    ['9007199254740993', 'bytes'],
  ])('refuses %j in %s', (text, unit) => {
    expect(parseQuantity(text, unit)).toBeNull();
  });

  it('is formatted so that it is parsed to the same number', async () => {
    const unit = fc.constantFrom<Unit | undefined>(undefined, 'bytes', 'ms', 's', 'minutes');
    const value = fc.oneof(
      fc.nat(),
      fc.nat(1000).map((n) => n * 1024 ** 2),
      fc.nat(100).map((n) => n * 60_000),
    );
    await fc.assert(
      fc.property(value, unit, (n, u) => {
        expect(parseQuantity(formatQuantity(n, u), u)).toBe(n);
      }),
    );
    expect(formatQuantity(1_073_741_824, 'bytes')).toBe('1gb');
    expect(formatQuantity(536_870_888, 'bytes')).toBe('536870888');
    expect(formatQuantity(300, 's')).toBe('5min');
  });
});
