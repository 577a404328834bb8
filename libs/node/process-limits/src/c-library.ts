import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';

type CFunction = (...args: unknown[]) => unknown;

/** @throws Error if the C library lacks the function, or the binary of `koffi` is missing */
export function cFunction(declaration: string): CFunction {
  return (createRequire(import.meta.url)('koffi') as typeof Koffi).load(null).func(declaration);
}

let trim: CFunction | null | undefined;

/** Returns free pages to the system. By itself, glibc keeps all that lie below a block in use. */
export function trimAllocator(): void {
  if (trim === null) return;
  try {
    (trim ??= cFunction('int malloc_trim(size_t)'))(0);
  } catch {
    // Only glibc has this function.
    trim = null;
  }
}
