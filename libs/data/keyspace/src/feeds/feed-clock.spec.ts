import { expect, it } from '@jest/globals';
import { compareStreamIds } from '@kiwi/datatypes';
import { KeyspaceClock } from '../keyspace-clock.ts';
import { FeedClock, isForeignId, markAfter } from './feed-clock.ts';

/** Positions and records of many steps, while the clock of the log stands still. */
function idsWith(mark: number) {
  const clock = new FeedClock(new KeyspaceClock());
  clock.mark = mark;
  clock.raise({ ms: 5, seq: 0 });
  return Array.from({ length: 3500 }).flatMap((_, step) => {
    clock.endStep();
    return [clock.position, clock.nextId(step % 256)];
  });
}

it.each([0, 8998, 8999, 2 ** 32 - 1])('ids grow, and hold only in their cluster (%i)', (drawn) => {
  const marks = [0, markAfter(0, drawn), markAfter(markAfter(0, drawn), drawn)];
  for (const [own, ids] of marks.map(idsWith).entries()) {
    expect(ids.toSorted(compareStreamIds)).toEqual(ids);
    expect(ids.every(({ seq }) => Number.isSafeInteger(seq))).toBe(true);
    const accepted = marks.map((mark) => ids.filter((id) => !isForeignId(id, mark)).length);
    expect(accepted).toEqual(marks.map((_, i) => (i === own ? ids.length : 0)));
  }
});
