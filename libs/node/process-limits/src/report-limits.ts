import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import type { MemoryCapacity } from '@kiwi/coordinator';
import { heapFlag, suitableHeapBytes } from './engine-flags.ts';
import type { ProcessFacts } from './process-facts.ts';

const mebibyte = 1024 * 1024;
/** The node warns if its heap is smaller than this share of the recommended size. */
const smallHeapShare = 0.8;

export interface NodeLimits {
  readonly maxclients: number;
  readonly memory: MemoryCapacity;
  /** This process's share of `storage.memory_bytes`, and what it has room for. Null without one. */
  readonly budget?: { readonly wantedBytes: number; readonly bytes: number } | null;
}

/**
 * Logs how much this node can hold, and warns if that is less than configured or than the machine
 * allows.
 */
export function reportLimits(
  logger: Logger,
  { server }: Configuration,
  { maxclients, memory, budget = null }: NodeLimits,
  facts: ProcessFacts,
): void {
  if (maxclients < server.maxclients) {
    const advice = `${server.maxclients} clients need a higher limit of open files (ulimit -n)`;
    logger.warn('maxclients_lowered', { maxclients, advice });
  }
  const advice = heapAdvice(facts);
  logger.info('memory_limits', {
    dataMiB: Math.round(memory.totalBytes / mebibyte),
    onHeapMiB: Math.round(memory.heapBytes / mebibyte),
    ...(budget !== null && { budgetMiB: Math.round(budget.bytes / mebibyte) }),
    ...(advice !== null && { advice }),
  });
  if (budget !== null && budget.bytes < budget.wantedBytes) {
    logger.warn('memory_budget_lowered', {
      wantedMiB: Math.round(budget.wantedBytes / mebibyte),
      budgetMiB: Math.round(budget.bytes / mebibyte),
      advice: 'this machine or container has too little memory for storage.memory_bytes',
    });
  }
  if (budget === null && server.maxmemoryBytes > memory.totalBytes) {
    logger.warn('maxmemory_out_of_reach', {
      maxmemoryMiB: Math.round(server.maxmemoryBytes / mebibyte),
      advice: 'this node cannot hold that much: it evicts keys or refuses writes before',
    });
  }
}

/** Null when the heap has the recommended size or was chosen by the user. */
function heapAdvice(facts: ProcessFacts): string | null {
  const suitable = suitableHeapBytes(facts.memoryBytes);
  if (facts.configuredHeapBytes !== null || facts.heapLimitBytes > suitable * smallHeapShare)
    return null;
  return `NODE_OPTIONS=${heapFlag(suitable)} allows more memory for large values and collections`;
}
