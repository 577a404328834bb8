/**
 * These specs only compute, and their results do not depend on the clock. So they have no time
 * limit, and the checks run the slow ones at the lowest priority.
 */
export const computingSpecs = {
  mutants: 'machine-simulation/src/mutants-suite',
  simulations: [
    'kiwi-e2e/src/heap-estimates',
    'machine-simulation/src/(machines(-suite)?[.]|scenarios/dropped-waits)',
    'raft/simulation/src/(check|model|mutants|swarm)',
  ].join('|'),
};

export const anyComputingSpec = Object.values(computingSpecs).join('|');
