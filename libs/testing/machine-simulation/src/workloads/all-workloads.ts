import type { Workload } from './workload.ts';

/** Every workload. Each seed draws its own from these. */
export const allWorkloads: readonly Workload[] = [];
