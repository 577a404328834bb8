import { expect, it } from '@jest/globals';
import { prefetch } from './backup-reader.ts';

const items = Array.from({ length: 20 }, (_, i) => i);

it('reads each item once, eight at a time, and keeps their order', async () => {
  const asked: number[] = [];
  const got: number[] = [];
  let aheadMax = 0;
  const read = async (item: number) => {
    asked.push(item);
    await new Promise((resolve) => setTimeout(resolve, 20 - item));
    return item;
  };
  for await (const [, result] of prefetch(items, read)) {
    aheadMax = Math.max(aheadMax, asked.length - got.length);
    got.push(result);
  }
  expect({ asked, got, aheadMax }).toEqual({ asked: items, got: items, aheadMax: 8 });
});

it('fails only at the item that cannot be read', async () => {
  const results = prefetch(items, (item) =>
    item === 1 ? Promise.reject(new Error('damaged')) : Promise.resolve(item),
  );
  expect((await results.next()).value).toEqual([0, 0]);
  await expect(results.next()).rejects.toThrow('damaged');
});
