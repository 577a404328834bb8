import { memoryOfDescendants, residentMemory } from '../common/processes.ts';
import type { Server } from '../common/server.ts';

const sampleMs = 200;

/**
 * The most resident memory of a server during an action, with the processes that it starts.
 * Samples can miss a short peak, so the kernel's own mark counts too if it rises meanwhile.
 */
export async function peakDuring({ processId }: Server, action: () => Promise<unknown>) {
  const mark = residentMemory(processId).highest;
  let peak = 0;
  const sample = () => {
    const { now, highest } = residentMemory(processId);
    peak = Math.max(peak, now + memoryOfDescendants(processId), highest > mark ? highest : 0);
  };
  const timer = setInterval(sample, sampleMs);
  try {
    await action();
    sample();
    return peak;
  } finally {
    clearInterval(timer);
  }
}
