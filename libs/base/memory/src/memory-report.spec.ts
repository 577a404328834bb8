import { expect, it } from '@jest/globals';
import { decodeReport, encodeReport } from './memory-report.ts';
import type { MemoryReport } from './memory-report.ts';

const calm = {
  pressure: 'none',
  cause: '',
  fullDisk: null,
  capacity: null,
  headroom: undefined,
} as const;
const size = { heapBytes: 1, totalBytes: 2 };
const headroom = { ceiling: size, freeBytes: 2, isOnDisk: true };
const full = { ...calm, pressure: 'full', capacity: size } as const;
const one = '000000000000f03f';
const two = '0000000000000040';
const infinite = '000000000000f07f';

it.each<[string, MemoryReport]>([
  ['00', calm],
  ['01', { ...calm, pressure: 'backpressure' }],
  [`02${one}${two}`, full],
  [`02${infinite}${infinite}37`, { ...calm, fullDisk: '7' }],
  [`80${one}${two}${two}${one}00`, { ...calm, headroom }],
])('reads and writes %s as release 1.2 does', (hex, report) => {
  expect(encodeReport(report).toString('hex')).toBe(hex);
  expect(decodeReport(Buffer.from(hex, 'hex'))).toEqual(report);
});

it('drops a cause that would break an error line', () => {
  expect(decodeReport(encodeReport({ ...full, cause: 'Member 1\r\n+OK' }))).toEqual(full);
});

it('takes no figures from a report that is cut short', () => {
  const bytes = encodeReport({ ...full, headroom });
  for (let end = 0; end < 33; end++) expect(decodeReport(bytes.subarray(0, end))).toEqual(calm);
});
