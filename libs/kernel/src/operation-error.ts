import { KiwiError } from './errors.ts';

/** An import, export or restore cannot go on. The message tells users why, and what to do. */
export function operationError(message: string, cause?: unknown): KiwiError {
  return new KiwiError('network', 'KIWI_TRANSFER_FAILED', message, { cause });
}
