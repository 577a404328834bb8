import { describe, expect, it, jest } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { ByteScan } from './byte-scan.ts';
import { ModelledField, noise } from './testing/modelled-field.ts';

const count = 12_000;

/** Vectors in groups around a mean, like the embeddings of one model. */
function embeddings(seed: number, dimensions: number): () => number[] {
  const next = noise(seed);
  const mean = Array.from({ length: dimensions }, () => 2 * next());
  const groups = Array.from({ length: 100 }, () => mean.map((value) => value + next()));
  let made = 0;
  return () => (groups[made++ % 100] as number[]).map((value) => value + 0.7 * next());
}

function centred(dimensions: number, vector: () => number[]) {
  const shape = { algorithm: 'HNSW', elementType: 'FLOAT32', metric: 'COSINE' } as const;
  const model = new ModelledField({ ...shape, dimensions }, 1 << 22);
  const write = (documents: number, source: () => number[]) => {
    for (let document = 0; document < documents; document++) {
      model.remove(document);
      model.add(document, source());
    }
  };
  const { field } = model;
  write(count, vector);
  finish(field.setCentre(finish(field.proposeCentre())));
  return { model, field, write };
}

describe('the centre of a field', () => {
  it('is replaced after a change of model, so that the bits select few rows again', () => {
    const { model, field, write } = centred(256, embeddings(1, 256));
    const vector = embeddings(2, 256);
    write(count, vector);
    const query = model.query(vector());
    const exact = model.plainNearest(query, 10);
    const rowsLetThrough = () => {
      const scan = jest.spyOn(ByteScan.prototype, 'ofDocuments');
      expect(model.nearest(query, 10)).toEqual(exact);
      const rows = scan.mock.calls.reduce((sum, [documents]) => sum + documents.length, 0);
      scan.mockRestore();
      return rows;
    };
    const before = rowsLetThrough();
    expect([field.mayHaveMoved, finish(field.hasMoved())]).toEqual([true, true]);
    // A query in the middle of the change gets the same result.
    field.setCentre(finish(field.proposeCentre())).next();
    const after = rowsLetThrough();
    expect(before).toBeGreaterThan(10 * after);
    expect(after).toBeLessThan(count / 10);
    expect([finish(field.hasMoved()), field.mayHaveMoved]).toEqual([false, false]);
  });

  it.each([
    ['vectors of the same model', embeddings(3, 64)],
    ['equal vectors', () => Array.from({ length: 64 }, (_, at) => at / 7)],
  ])('stays for %s, and is checked only after a tenth has changed', (_, vector) => {
    const { field, write } = centred(64, vector);
    expect(finish(field.hasMoved())).toBe(false);
    write(count / 10 - 1, vector);
    expect(field.mayHaveMoved).toBe(false);
    write(1, vector);
    expect([field.mayHaveMoved, finish(field.hasMoved())]).toEqual([true, false]);
  });
});
