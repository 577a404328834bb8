import { existsSync } from 'node:fs';
import { suggestion } from '@kiwi/cluster-config';
import { CliError } from './cli-error.ts';

/**
 * The first argument may name a configuration file, as with redis-server. A plain word that names
 * no file is more likely a mistyped command.
 * @throws CliError for such a word
 */
export function refuseUnknownCommand(word: string | undefined, names: readonly string[]): void {
  if (word === undefined || !/^[a-z]+$/i.test(word) || existsSync(word)) return;
  const hint = suggestion(word, names) || '; "kiwi --help" lists the commands.';
  throw new CliError(`There is no command "${word}"${hint}`);
}
