import { describe, expect, it } from '@jest/globals';
import { keepAlive } from './keep-alive.ts';

function callsFor(idleS: number): unknown[] {
  const calls: unknown[] = [];
  keepAlive({ setKeepAlive: (...args) => calls.push(args) }, idleS);
  return calls;
}

describe('TCP keepalive', () => {
  it('sends three probes, a third of the idle time apart', () => {
    expect(callsFor(300)).toEqual([[true, 300_000, 100_000, 3]]);
    expect(callsFor(20)).toEqual([[true, 20_000, 6_000, 3]]);
  });

  it('stays within the times that Linux accepts', () => {
    expect(callsFor(1)).toEqual([[true, 1_000, 1_000, 3]]);
    expect(callsFor(2 ** 31 - 1)).toEqual([[true, 32_767_000, 10_922_000, 3]]);
  });

  it('is off with 0', () => {
    expect(callsFor(0)).toEqual([]);
  });
});
