import { finish } from '@kiwi/keyspace';
import type { VectorShape } from '../distance.ts';
import { distanceBetween } from '../distance.ts';
import { VectorDecoder } from '../elements.ts';
import { createVectorField } from '../scanned-field.ts';
import type { Neighbour, VectorField, VectorQuery } from '../vector-field.ts';

/** Numbers with a bell-shaped distribution around 0, the same for the same seed. */
export function noise(seed: number): () => number {
  let state = Math.imul(seed + 1, 0x9e37_79b9) | 1;
  const next = (): number => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state / 2 ** 31;
  };
  return () => next() + next() + next();
}

export function ordered(neighbours: readonly Neighbour[]): Neighbour[] {
  const compare = (a: number, b: number): number => Number(a > b) - Number(a < b);
  return neighbours.toSorted((a, b) => compare(a.distance, b.distance) || a.document - b.document);
}

/** A field with tiny segments, beside its originals and a plain scan of them. */
export class ModelledField {
  readonly field: VectorField;
  readonly originals = new Map<number, readonly (readonly number[])[]>();
  loads = 0;
  readonly #shape: VectorShape;

  constructor(shape: VectorShape, segmentBytes = 2048) {
    this.#shape = shape;
    const sizes = {
      first: 512,
      plain: 1 << 14,
      copied: segmentBytes,
      largest: 4 * segmentBytes,
    };
    this.field = createVectorField(shape, sizes);
  }

  add(document: number, ...vectors: (readonly number[])[]): void {
    this.originals.set(document, vectors);
    this.field.add(document, vectors);
  }

  remove(document: number): void {
    this.originals.delete(document);
    this.field.remove(document);
  }

  /** A query over the present documents that pass a test. */
  query(
    vector: readonly number[],
    passes: (document: number) => boolean = () => true,
  ): VectorQuery {
    const selected = new Set([...this.originals.keys()].filter(passes));
    const filter = {
      size: selected.size,
      among: this.originals.size,
      has: (document: number) => selected.has(document),
      list: () => [...selected],
    };
    const load = (document: number): readonly (readonly number[])[] => {
      this.loads++;
      return this.originals.get(document) ?? [];
    };
    return { vector, filter, load };
  }

  nearest(query: VectorQuery, count: number): Neighbour[] {
    return ordered(finish(this.field.nearest(query, count)));
  }

  plainScan({ vector, filter }: VectorQuery): Neighbour[] {
    const decoder = new VectorDecoder(this.#shape.elementType, this.#shape.dimensions);
    const from = decoder.decode(vector).slice();
    const distanceTo = (to: readonly number[]): number =>
      distanceBetween(this.#shape, decoder.decode(to), from);
    return ordered(
      [...this.originals]
        .filter(([document]) => filter.has(document))
        .map(([document, vectors]) => ({
          document,
          distance: Math.min(...vectors.map(distanceTo)),
        })),
    );
  }

  plainNearest(query: VectorQuery, count: number): Neighbour[] {
    const all = this.plainScan(query);
    const last = all[count - 1]?.distance ?? Infinity;
    return all.filter(({ distance }) => distance <= last);
  }
}
