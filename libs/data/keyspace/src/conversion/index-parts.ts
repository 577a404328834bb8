import { IndexedHash, IndexedSet, IndexedSortedSet, NameMap } from '@kiwi/datatypes';
import type { Section } from '@kiwi/runs';
import { ElementRecords } from '../disk/large/element-records.ts';
import { LeafCache } from '../disk/large/leaf-cache.ts';
import type { LargeValue } from '../reading/large-value.ts';
import { scoreLeavesOf } from '../reading/walked-values.ts';
import type { ReadHashPart } from '../types/hash-codec.ts';
import type { ReadSetPart } from '../types/set-codec.ts';
import type { ReadSortedSetPart } from '../types/sorted-set-codec.ts';
import type { IndexedCollection } from '../value.ts';

/** Records for a new indexed value that cannot be read yet. So its unfinished nodes stay cached. */
export function unreadRecords(sink: Pick<Section, 'put'>, id: number): ElementRecords {
  const cache = new LeafCache();
  cache.bytesMax = Infinity;
  const put: Section['put'] = (place, key, length) => sink.put(place, key, length);
  const nothing = () => null;
  return new ElementRecords({ put, get: nothing, delete: nothing, scan: nothing }, cache, id);
}

/**
 * Writes a hash, set or sorted set as an indexed value. It holds one part in memory at a time, and
 * the deadlines of all fields.
 *
 * @param written called after each part
 */
export async function indexParts(
  value: LargeValue,
  records: ElementRecords,
  written: () => Promise<void>,
): Promise<IndexedCollection> {
  if (value.type === 'hash') return indexHash(value, new IndexedHash(records), written);
  if (value.type === 'set') return indexSet(value, new IndexedSet(records), written);
  const set = new IndexedSortedSet(records);
  const { peaks } = (await value.part(0)) as ReadSortedSetPart;
  set.peaks.raiseTo(peaks?.entries ?? 0, peaks?.elementBytes ?? 0);
  for await (const leaf of await scoreLeavesOf(value)) {
    leaf.forRange(0, leaf.size, (member, score) => set.append(member, score));
    await written();
  }
  return set;
}

async function indexHash(value: LargeValue, hash: IndexedHash, written: () => Promise<void>) {
  for (let number = 0; number < value.partCount; number++) {
    const { fields, peaks, deadlines } = (await value.part(number)) as ReadHashPart;
    const byField = new NameMap(deadlines);
    if (peaks !== null) hash.peaks.raiseTo(...peaks);
    hash.appendPart(fields, (field) => byField.get(field));
    await written();
  }
  return hash;
}

async function indexSet(value: LargeValue, set: IndexedSet, written: () => Promise<void>) {
  for (let number = 0; number < value.partCount; number++) {
    const { chunk, peaks } = (await value.part(number)) as ReadSetPart;
    if (number === 0) set.peaks.restore(...(peaks as [number, number, number]));
    for (const member of chunk.all()) set.append(member);
    await written();
  }
  return set;
}
