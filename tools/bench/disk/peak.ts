import { memoryOfDescendants, residentMemory } from '../common/processes.ts';

const sampleMs = 200;

/**
 * The most resident memory of each process during an action, with the processes that it starts.
 * Samples can miss a short peak, so the kernel's own mark counts too if it rises meanwhile.
 */
export async function peaksDuring(processes, action) {
  const marks = processes.map(({ pid }) => residentMemory(pid).highest);
  const peaks = processes.map(() => 0);
  const sample = () =>
    processes.forEach(({ pid }, i) => {
      const { now, highest } = residentMemory(pid);
      const sum = now + memoryOfDescendants(pid);
      peaks[i] = Math.max(peaks[i], sum, highest > marks[i] ? highest : 0);
    });
  const timer = setInterval(sample, sampleMs);
  try {
    await action();
    sample();
    return peaks;
  } finally {
    clearInterval(timer);
  }
}
