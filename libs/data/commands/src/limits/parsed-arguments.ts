import type { FreeMemory } from '../table/command.ts';

/** Every node has room for parsed arguments of this size. */
export const harmlessParsedBytes = 8 * 1024 * 1024;

export function refusalOfParsing(memory: FreeMemory, bytes: number): string | null {
  return bytes <= harmlessParsedBytes ? null : memory.refusalOf(bytes);
}
