import { median, quotients } from '../common/statistics.ts';

/** A case measures one thing in isolation. */
export interface Case {
  name: string;
  /** Per round, chosen so that a round takes some hundredths of a second. */
  operations: number;
  /** Creates the state that all rounds share. */
  start(): State | Promise<State>;
}

interface State {
  /** Prepares a round, and returns the function to time. That may return its real operations. */
  round(operations: number): () => number | undefined | Promise<number | undefined>;
  stop?(): unknown;
}

interface Started {
  definition: Case;
  state: State;
  samples: number[];
}

export type Summary = ReturnType<typeof summary>;

/**
 * Measures in rounds, with all cases in each round, so that a slow moment of the machine affects
 * all of them.
 *
 * @param checkouts the cases of this checkout, and those of another one with the same
 *   names, which alternate with these
 * @returns for each case the median, fastest and slowest nanoseconds of CPU time per operation, of
 *   all threads, including garbage collector and compiler; and, when the other checkout has this
 *   case, its median and the median of the ratios
 */
export async function measureCases([cases = [], others = []]: Case[][], rounds: number) {
  const measured = [];
  for (const one of cases) {
    const other = others.find(({ name }) => name === one.name);
    measured.push({
      ...(await started(one)),
      other: other === undefined ? null : await started(other),
    });
  }
  try {
    for (let round = -1; round < rounds; round++) {
      for (const one of measured) {
        const pair = one.other === null ? [one] : [one, one.other];
        // The order alternates, because the second one may find warm caches.
        for (const { definition, state, samples } of round % 2 === 0 ? pair : pair.toReversed()) {
          const ns = await nanoseconds(state, definition.operations);
          // The first round only warms up the compiler.
          if (round >= 0) samples.push(ns);
        }
      }
    }
  } finally {
    for (const { state, other } of measured) {
      await state.stop?.();
      await other?.state.stop?.();
    }
  }
  return measured.map(summary);
}

async function started(definition: Case): Promise<Started> {
  return { definition, state: await definition.start(), samples: [] };
}

async function nanoseconds(state: State, operations: number) {
  const timed = state.round(operations);
  // Do not force a garbage collection before: other threads would continue to sweep during the
  // measurement, which costs more than the garbage of the last case.
  const before = process.cpuUsage();
  const done = (await timed()) ?? operations;
  const { user, system } = process.cpuUsage(before);
  return ((user + system) * 1e3) / done;
}

function summary({ definition, samples, other }: Started & { other: Started | null }) {
  return {
    name: definition.name,
    ns: median(samples),
    fastest: Math.min(...samples),
    slowest: Math.max(...samples),
    nsThere: other === null ? null : median(other.samples),
    ratio: other === null ? null : median(quotients(samples, other.samples)),
    samples,
  };
}
