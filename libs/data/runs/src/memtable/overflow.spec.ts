import { describe, expect, it } from '@jest/globals';
import type { ScratchFile } from '@kiwi/kernel';
import { RecordStore } from '../store/record-store.ts';
import { MemoryPages, unpaced } from '../testing/index.ts';
import { Model, put, rowsOf, seeded, valueOf } from '../testing/model.ts';

class MemoryScratch implements ScratchFile {
  readonly bytes = Buffer.alloc(16 << 20);
  end = 0;
  isOpen = true;
  readonly #refuses: () => boolean;

  constructor(refuses: () => boolean) {
    this.#refuses = refuses;
  }

  write(bytes: Uint8Array, position: number): void {
    if (this.#refuses()) throw new Error('ENOSPC');
    this.bytes.set(bytes, position);
    this.end = position + bytes.length;
  }

  read(target: Uint8Array, position: number): void {
    target.set(this.bytes.subarray(position, position + target.length));
  }

  close(): void {
    this.isOpen = false;
  }
}

function start(refuses = () => false) {
  const store = new RecordStore();
  const files: MemoryScratch[] = [];
  store.overflowTo(() => files[files.push(new MemoryScratch(refuses)) - 1] as ScratchFile, 10_000);
  const section = store.section('s');
  const model = new Model();
  const random = seeded(1);
  const change = (count: number): void => {
    for (let i = 0; i < count; i++) {
      const place = random(40);
      const key = `key ${random(10)}`;
      const length = random(20) === 0 ? 70_000 : random(3000);
      const value = random(5) === 0 ? null : String(i).padEnd(length, key);
      expect(valueOf(section.get(place, key)) === model.get('s', place, key)).toBe(true);
      if (value === null) section.delete(place, key);
      else put(section, place, key, value);
      model.set('s', place, key, value);
    }
  };
  return { store, section, model, files, change };
}

describe('changes that exceed their memory', () => {
  let writes = 0;

  it.each([
    ['works', () => false],
    ['is often full', () => writes++ % 2 === 0],
  ])('wait for their cut in a scratch file that %s', async (_, refuses) => {
    const { store, section, model, files, change } = start(refuses);
    change(600);
    expect(files[0]?.end).toBeGreaterThan(store.statistics.dirtyBytes / 4);
    const abandoned = store.beginCut();
    change(300);
    abandoned.abandoned();
    const cut = store.beginCut();
    const pages = new MemoryPages();
    await cut.write(pages, unpaced);
    cut.committed(pages);
    expect(await rowsOf(section)).toEqual(model.rows('s'));
    expect([store.statistics.dirtyBytes, files.some(({ isOpen }) => isOpen)]).toEqual([0, false]);
  });

  it('give an error and no wrong value if that file is damaged', async () => {
    const { section, files, change } = start();
    change(600);
    const { bytes, end } = files[0] as MemoryScratch;
    for (let at = 0; at < end; at += 500) bytes[at] = ~(bytes[at] as number);
    await expect(rowsOf(section)).rejects.toThrow('The scratch file');
  });
});
