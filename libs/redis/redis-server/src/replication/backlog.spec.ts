import { expect, it } from '@jest/globals';
import { Backlog } from './backlog.ts';

function readAll(backlog: Backlog, from: number): string {
  let text = '';
  for (let at = from; at < backlog.end;) {
    const bytes = backlog.read(at);
    text += bytes.toString();
    at += bytes.length;
  }
  return text;
}

it('returns the stream from any offset that it still has', () => {
  const backlog = new Backlog();
  backlog.reset(1000);
  let stream = '';
  for (let i = 0; i < 3000; i++) {
    const part = i % 500 === 499 ? `${i}`.repeat(50_000) : `${i},`.repeat(i % 40);
    backlog.append(Buffer.from(part));
    stream += part;
  }
  expect(backlog.end).toBe(1000 + stream.length);
  for (const skipped of [0, 1, 65_535, 65_536, 300_000, stream.length - 1, stream.length]) {
    expect(readAll(backlog, 1000 + skipped) === stream.slice(skipped)).toBe(true);
  }
  backlog.dropBefore(1000 + 300_000);
  expect(backlog.start).toBeGreaterThan(1000);
  expect(backlog.start).toBeLessThanOrEqual(1000 + 300_000);
  expect(readAll(backlog, backlog.start) === stream.slice(backlog.start - 1000)).toBe(true);
  backlog.reset(5);
  expect([backlog.start, backlog.end, backlog.read(5).length]).toEqual([5, 5, 0]);
});

it('continues after what another run saved, if it fits', () => {
  const former = new Backlog();
  former.append(Buffer.from('0123456789'));
  const saved = { start: former.start, bytes: former.content() };
  const backlog = new Backlog();
  backlog.reset(7);
  backlog.restore(saved);
  backlog.append(Buffer.from('789'));
  expect([backlog.start, readAll(backlog, 2)]).toEqual([0, '23456789']);
  backlog.reset(11);
  backlog.restore(saved);
  expect([backlog.start, backlog.end]).toEqual([11, 11]);
});
