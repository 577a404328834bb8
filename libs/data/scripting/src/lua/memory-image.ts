/**
 * The memory of a Lua machine at one moment: its credit, its static variables, and its heap up to
 * the last byte in use. The C stack in between is empty whenever an image is taken.
 */
export interface MemoryImage {
  readonly credit: number;
  readonly staticData: Uint8Array;
  readonly heap: Uint8Array;
}

export function imageBytes({ staticData, heap }: MemoryImage): number {
  return staticData.length + heap.length;
}
