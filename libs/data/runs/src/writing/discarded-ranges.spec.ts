import { describe, expect, it } from '@jest/globals';
import { RecordStore } from '../store/record-store.ts';
import { RunBuilder } from '../store/run-builder.ts';
import { commitCut, MemoryPages, tinyLimits, unpaced } from '../testing/index.ts';
import { Model, put, rowsOf, seeded, valueOf } from '../testing/model.ts';
import type { Row } from '../testing/model.ts';

describe('a discarded range', () => {
  it('leaves the disk with the next cut, which reads only the pages across its ends', async () => {
    const pages = new MemoryPages();
    const store = new RecordStore({ limits: { pageBytes: 16_384, stackBytes: 131_072 } });
    const section = store.section('s');
    for (let place = 0; place < 10_000; place++) put(section, place, '', 'v'.repeat(100));
    await commitCut(store, pages);
    section.discard(10, 9990);
    await commitCut(store, pages);
    expect(await rowsOf(section)).toHaveLength(20);
    expect(store.pageNames()).toHaveLength(2);
    expect(store.statistics.mergeBytesRead).toBeLessThan(3 * 16_384);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])('takes no other record with it (seed %i)', async (seed) => {
    const below = seeded(seed);
    const model = new Model();
    const ranges = Array.from({ length: 24 }, (_, i) => 10 * i);
    // Many records share a place, so that pages end within one.
    const row = (): Row => [
      (ranges[below(ranges.length)] as number) + 9 * below(2),
      `key ${below(30)}`,
      'v'.repeat(below(40)),
    ];
    const write = (section: Parameters<typeof put>[0], one = row()) => {
      put(section, ...one);
      model.set('s', ...one);
    };
    // A bulk load leaves runs that share their pages.
    const pages = new MemoryPages();
    const builder = new RunBuilder({ limits: tinyLimits });
    for (let i = 1; i <= 600; i++) {
      write(builder.section('s'));
      if (i % 200 === 0) await builder.spill(pages, unpaced);
    }
    const store = RecordStore.open(await builder.finish(pages, unpaced), pages, {
      limits: tinyLimits,
    });
    const section = store.section('s');
    const discard = () => {
      const [from = 0] = ranges.splice(below(ranges.length), 1);
      section.discard(from, from + 10);
      for (const [place, key] of model.rows('s', from)) {
        if (place < from + 10) model.set('s', place, key, null);
      }
    };
    while (ranges.length > 2) {
      for (let i = below(3) * 40; i > 0; i--) {
        const [place, key] = row();
        section.delete(place, key);
        model.set('s', place, key, null);
        write(section);
      }
      discard();
      if (below(3) === 0) {
        const cut = store.beginCut();
        discard();
        cut.abandoned();
      }
      await commitCut(store, pages);
      const rows = model.rows('s');
      expect(await rowsOf(section)).toEqual(rows);
      expect(rows.filter(([at, key, value]) => valueOf(section.get(at, key)) !== value)).toEqual(
        [],
      );
    }
  });
});
