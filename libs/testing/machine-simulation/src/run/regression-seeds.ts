/**
 * Seeds that once found a bug. The test suite runs them. A seed's run changes with the plan and
 * with the code, so each bug also has a spec beside the code.
 */
export const regressionSeeds: readonly { readonly seed: number; readonly reason: string }[] = [];
