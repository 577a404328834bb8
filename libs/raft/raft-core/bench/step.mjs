// Measures the cost of a step of the bare core: npm run bench -- micro step.
import { CoreTrio } from './core-trio.mjs';

const data = new Uint8Array(100);

/** Proposes entries in batches, and runs three cores until all have applied them. */
function commits(batch, resultOf) {
  return () => ({
    round: (operations) => {
      // A new trio each time, because the log would otherwise grow with each round.
      const trio = new CoreTrio();
      const before = trio.steps;
      return () => {
        trio.commit(operations, batch, data);
        return resultOf(trio.steps - before, operations);
      };
    },
  });
}

const batches = [
  [1, 20_000],
  [64, 204_800],
  [1024, 204_800],
];

export const cases = [
  ...batches.map(([batch, operations]) => ({
    name: `a step, entries in batches of ${batch}`,
    operations,
    start: commits(batch, (steps) => steps),
  })),
  ...batches.map(([batch, operations]) => ({
    name: `an entry through three cores, batches of ${batch}`,
    operations,
    start: commits(batch, (_, entries) => entries),
  })),
];
