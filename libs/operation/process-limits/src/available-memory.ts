import { totalmem } from 'node:os';

/**
 * The memory of the machine in bytes, or the limit of this process's container or control group if
 * that is lower.
 */
export function availableMemoryBytes(): number {
  const constrained = process.constrainedMemory();
  return constrained > 0 ? Math.min(constrained, totalmem()) : totalmem();
}
