import { expect, it } from '@jest/globals';
import { WriteLoadMeter } from './write-load.ts';

it('a load stays heavy between its bursts, and ends within ten ticks of the last', () => {
  const meter = new WriteLoadMeter();
  let changes = 0;
  for (let tick = 0; tick <= 100; tick++) {
    if (tick % 5 < 2) changes += 10_000;
    expect(meter.next(changes)).toBe('heavy');
  }
  for (let tick = 1; tick < 10; tick++) meter.next(changes);
  expect(meter.next(changes)).toBe('none');
  expect(meter.next(changes + 1)).toBe('light');
});
