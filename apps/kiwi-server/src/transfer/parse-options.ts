import { parseArgs } from 'node:util';
import type { ParseArgsConfig } from 'node:util';
import { transferError } from '@kiwi/kernel';

/**
 * Reads the command line of `kiwi <command>`.
 *
 * @throws KiwiError that points to the help of the command
 */
export function parseOptions<const T extends ParseArgsConfig>(
  command: string,
  config: T,
): ReturnType<typeof parseArgs<T>> {
  try {
    return parseArgs(config);
  } catch (error) {
    throw transferError(`${(error as Error).message} See kiwi ${command} --help.`, error);
  }
}
