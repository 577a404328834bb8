import type { Form } from './calls.ts';
import { heaps } from './small-node.ts';
import type { ShapeName } from './values.ts';

/** A node with its data, which all of its trials share. */
export interface Setup {
  readonly heap: number;
  /** A node without a budget is nearly full. */
  readonly hasBudget: boolean;
  /** Each shape has a database of its own, so that one case can consume the values of all. */
  readonly layouts: readonly (readonly [ShapeName, readonly Form[]])[];
}

const batched: readonly Form[] = ['pipeline', 'multi', 'script'];

export const setups: readonly Setup[] = [
  {
    // The manual adds working memory for large values and results.
    heap: heaps.forLargestValues,
    hasBudget: true,
    layouts: [
      ['largest', ['alone']],
      ['crowded', ['alone']],
      ['lump', ['multi']],
    ],
  },
  { heap: heaps.smallest, hasBudget: true, layouts: [['many', batched]] },
  {
    heap: heaps.withoutBudget,
    hasBudget: false,
    // `spread` comes last, because its cases take all the room that is left.
    layouts: [
      ['dense', ['alone']],
      ['spread', batched],
    ],
  },
];
