/**
 * `EVAL ONCE numkeys key... token [EX seconds] [command arg...]`. Client libraries know where the
 * keys of EVAL are, so they route and prefix this form correctly. `ONCE` is no valid Lua.
 */
import { CommandError, keyArguments } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { innerCall } from './once-arguments.ts';

const invalid = new CommandError('ERR EVAL ONCE needs numkeys, at least one key, and a token');
const otherKeys = new CommandError(
  'ERR The keys of EVAL ONCE must be those of its command, in the same order',
);

export function isEvalForm([, script = '']: readonly string[]): boolean {
  return script.length === 4 && script.toUpperCase() === 'ONCE';
}

/**
 * The same call in the plain form. A library prefixes only the declared keys, so those replace the
 * keys of the command.
 * @param find returns nothing for an unknown command, which gets its error later
 * @throws CommandError
 */
export function plainFormOf(
  args: readonly string[],
  find: (call: string[]) => CommandInfo | undefined,
): string[] {
  const count = /^[1-9]\d{0,8}$/.test(args[2] ?? '') ? Number(args[2]) : Infinity;
  if (3 + count >= args.length) throw invalid;
  const declared = args.slice(3, 3 + count);
  const plain = ['ONCE'].concat(args.slice(3 + count));
  const call = innerCall(plain);
  const command = call.length === 0 ? undefined : find(call);
  const keys = command && keyArguments(command, call)?.sort((a, b) => a.at - b.at);
  if (keys === undefined || keys.length === 0) return plain;
  if (keys.length !== count) throw otherKeys;
  for (const [i, { key, at }] of keys.entries()) {
    const prefixed = declared[i] as string;
    if (!prefixed.endsWith(key)) throw otherKeys;
    plain[plain.length - call.length + at] = prefixed;
  }
  return plain;
}
