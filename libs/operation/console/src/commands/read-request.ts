import { ClusterError } from '@kiwi/admin-api';
import { commandsMax } from '../browser/console-data.ts';
import type { CommandRequest } from './run-commands.ts';

const notBytes = /[^\0-\xff]/;

/** @throws ClusterError `invalid_request` with what is wrong */
export function readCommandRequest(body: unknown): CommandRequest {
  const { database = 0, commands } = (body ?? {}) as Record<string, unknown>;
  if (typeof database !== 'number' || !Number.isInteger(database) || database < 0) {
    throw invalid('"database" must be a whole number from 0 on');
  }
  if (!Array.isArray(commands) || commands.length === 0 || commands.length > commandsMax) {
    throw invalid(`"commands" must be an array of 1 to ${commandsMax} commands`);
  }
  for (const [i, args] of commands.entries()) {
    const isCommand =
      Array.isArray(args) && args.length > 0 && args.every((one) => typeof one === 'string');
    if (!isCommand) throw invalid(`command ${i} must be an array of texts, beginning with a name`);
    if ((args as string[]).some((one) => notBytes.test(one))) {
      throw invalid(`command ${i} has a character above U+00FF; each character stands for a byte`);
    }
  }
  return { database, commands: commands as string[][] };
}

const invalid = (message: string): ClusterError =>
  new ClusterError('invalid_request', `${message}.`);
