import { beforeEach, describe, expect, it } from '@jest/globals';
import { feedEvents, Keyspace } from '@kiwi/keyspace';
import { FeedFigures } from './feed-figures.ts';

let feeds: Keyspace['feeds'];
let figures: FeedFigures;
let isPaused = false;
let nowMs = 0;
let stepMs = 0;

function create(name: string, groups: readonly string[] = []): void {
  const limits = { valueBytesMax: 9, bytesMax: 999, ageMaxSeconds: 0, ttlSeconds: 0 };
  feeds.create({ name, db: 0, prefix: '', events: feedEvents, ...limits }, groups);
}
const names = () => figures.sample().map(({ name }) => name);

beforeEach(() => {
  isPaused = false;
  nowMs = 0;
  stepMs = 0;
  ({ feeds } = new Keyspace());
  figures = new FeedFigures({ feeds, isPaused: () => isPaused }, { now: () => (nowMs += stepMs) });
});

describe('the figures of feeds', () => {
  it('name ten groups of a feed, and count all', () => {
    create('f', [...'abcdefghijkl']);
    const [feed] = figures.sample();
    expect([feed?.groups.length, feed?.groupCount]).toEqual([10, 12]);
  });

  it('give groups short, harmless and distinct names', () => {
    create('f', ['\x1b"\xff%', `${'x'.repeat(999)}1`, `${'x'.repeat(999)}2`]);
    const [odd, ...long] = figures.sample()[0]?.groups.map(({ name }) => name) ?? [];
    expect(odd).toBe('%1b%22%ff%25');
    expect([...new Set(long)].map(({ length }) => length)).toEqual([64, 64]);
  });

  it('stand while an entry is paused', () => {
    create('f');
    figures.sample();
    create('g');
    isPaused = true;
    expect(names()).toEqual(['f']);
    isPaused = false;
    expect(names()).toEqual(['f', 'g']);
  });

  it('are counted less often if that takes long', () => {
    stepMs = 100;
    figures.sample();
    create('f');
    nowMs += 4000;
    expect(names()).toEqual([]);
    nowMs += 1000;
    expect(names()).toEqual(['f']);
  });
});
