/** Bun and Deno take no flags for the heap, and report no collections. */
export const isNodeJs = !('bun' in process.versions || 'deno' in process.versions);
