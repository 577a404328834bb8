import { describe, expect, it } from '@jest/globals';
import { ClientEviction } from './client-eviction.ts';

const roomBytes = 2 ** 30;

/** Counts how often the clients are visited. */
function evictionOf(count: number, ownBytes = 0) {
  const client = { closed: false, output: { ownBytes }, input: { readAheadBytes: 0 } };
  const visits = { count: 0 };
  const host = {
    clients: () => (visits.count++, Array.from({ length: count }, () => client)),
    process: { replyPoolBytes: () => 0 },
    settings: { maxmemoryClients: { amount: 0 } },
  };
  const eviction = new ClientEviction(
    host as unknown as ConstructorParameters<typeof ClientEviction>[0],
  );
  const routine = (times: number) => {
    for (let i = 0; i < times; i++) eviction.enforce(roomBytes, true);
    return visits.count;
  };
  return { eviction, routine };
}

describe('the routine measurement of connections', () => {
  it('visits a crowd without unread output only every fifth time', () => {
    expect(evictionOf(2000).routine(10)).toBe(2);
  });

  it('visits a few clients, and a crowd with unread output, each time', () => {
    expect([evictionOf(100).routine(10), evictionOf(2000, 1).routine(10)]).toEqual([10, 10]);
  });

  it('visits a crowd as soon as a client holds more, or somebody asks', () => {
    const { eviction, routine } = evictionOf(2000);
    expect(routine(2)).toBe(1);
    eviction.grew(1);
    expect(routine(2)).toBe(2);
    expect(eviction.enforce(roomBytes).isCalm).toBe(false);
    expect(routine(0)).toBe(3);
  });
});
