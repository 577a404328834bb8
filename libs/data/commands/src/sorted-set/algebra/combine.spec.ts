import { describe, expect, it } from '@jest/globals';
import { SizeBudget } from '../../limits/size-budget.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { AlgebraRequest } from './algebra-arguments.ts';
import { difference } from './combine.ts';
import type { Input } from './combine.ts';

const padding = 'x'.repeat(1024 * 1024);
const unlimited = new SizeBudget({ keyspace: {} } as CommandContext, () => '');

describe('a difference whose other inputs are not held', () => {
  it('takes a first input that exceeds the memory in batches', () => {
    let visited = 0;
    let heldMax = 0;
    const first: Input = {
      size: 200,
      usageBytes: () => 0,
      scoreOf: () => undefined,
      positionOf: () => undefined,
      forEach(visit) {
        while (visited < this.size) visit(padding, visited++);
      },
    };
    const other: Input = { ...first, size: 1 };
    const inputs = [first, other, other].map((value) => ({
      input: { key: '', size: value.size, bytes: 0, isHeld: value === first, value: () => value },
      weight: 1,
    }));
    const request: AlgebraRequest = {
      inputs,
      aggregate: 'sum',
      withScores: false,
      limit: 0,
      budget: unlimited,
    };
    const scores: number[] = [];
    difference(request, (_, score) => {
      heldMax = Math.max(heldMax, visited - scores.length);
      scores.push(score);
    });
    expect(scores).toEqual(Array.from({ length: 200 }, (_, i) => i));
    expect(heldMax).toBeLessThanOrEqual(32);
  });
});
