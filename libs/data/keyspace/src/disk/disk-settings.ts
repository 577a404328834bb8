import type { ScratchFile } from '@kiwi/kernel';
import type { Compactor, RunLimits } from '@kiwi/runs';

/** How much of its data a node keeps in memory. Members need not agree on it. */
export interface DiskSettings {
  /** The budget. With null, data that are in memory stay there. */
  readonly memoryBytes: number | null;
  /** The budget without that setting, for data that came from a checkpoint with runs. */
  readonly defaultBytes: number;
  /** The most that values on the JavaScript heap may take of the budget. */
  readonly heapBytes: number;
  /** Opens a file for the changes of a burst that do not fit into memory. */
  readonly openScratch?: (() => ScratchFile) | null;
  /** Without it, merges run in slices between commands. */
  readonly compactor?: Compactor | null;
  /** The keys that one step of the move to disk takes. Specs make it small. */
  readonly movedPerStep?: number;
  /** Specs make runs small with them. */
  readonly limits?: Partial<RunLimits>;
}

export const inMemory: DiskSettings = {
  memoryBytes: null,
  defaultBytes: 256 * 1024 * 1024,
  heapBytes: Infinity,
};
