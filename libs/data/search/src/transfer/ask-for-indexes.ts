import { CommandError, dialectParameter } from '@kiwi/commands';
import type { Synonyms } from '@kiwi/commands';
import { plainReply } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';
import { argumentsOfInfo } from '../definition/arguments-of-info.ts';
import { foldCase } from '../text/fold-case.ts';
import type { CarriedIndexes } from './carried-indexes.ts';

/** Sends a command in RESP2. An error of the server is a reply too. */
export type Ask = (...args: readonly string[]) => Promise<Reply>;

export interface AskedIndexes {
  /** Says what the server has refused, so that indexes may be missing. Null: nothing. */
  readonly refusal: string | null;
  /** Whether aliases may be missing. Only recent releases can list them. */
  readonly mayLackAliases: boolean;
}

const hiddenOptions =
  'FT.INFO does not show TEMPORARY or SKIPINITIALSCAN. In Kiwi, such an index lasts and covers all its keys.';

/** The remedy for a refusal, if that is a missing permission. */
export function permissionFor(refusal: string): string | undefined {
  if (!refusal.includes('NOPERM')) return undefined;
  return 'Give its user the rules ~* +ft._list +ft.info +ft.syndump, and +ft.config or in Redis 8 +config|get';
}

/** Replaces the content of `carried` with the indexes that a running server has now. */
export async function askForIndexes(ask: Ask, carried: CarriedIndexes): Promise<AskedIndexes> {
  carried.clear();
  const result = (refusal: string | null) => ({ refusal, mayLackAliases: carried.mayLackAliases });
  const list = await ask('FT._LIST');
  if (list.type === 'error') return result(`it refused FT._LIST: ${list.line}`);
  const names = textsOf(list).sort();
  for (const name of names) {
    const refusal = await askForIndex(ask, carried, name);
    if (refusal === null) continue;
    // A client may have dropped it meanwhile.
    const rest = await ask('FT._LIST');
    if (rest.type === 'error' || textsOf(rest).includes(name)) return result(refusal);
  }
  const refusal = await askForDialect(ask, carried);
  if (names.length > 0) carried.notes.add(hiddenOptions);
  if (names.length > 0 && refusal !== null) {
    const what = `an unknown default dialect of search (${refusal})`;
    carried.onLacking({ what, keys: [], remedy: permissionFor(refusal) });
  }
  return result(null);
}

/** Returns what the server has refused, or null. */
async function askForIndex(ask: Ask, carried: CarriedIndexes, name: string) {
  const info = await ask('FT.INFO', name);
  if (info.type === 'error') return `it refused FT.INFO ${JSON.stringify(name)}: ${info.line}`;
  const dump = await ask('FT.SYNDUMP', name);
  if (dump.type === 'error') {
    return `it refused FT.SYNDUMP ${JSON.stringify(name)}: ${dump.line}`;
  }
  carried.define(name, () => ({
    args: argumentsOfInfo(plainReply(info)),
    synonyms: synonymsOf(plainReply(dump)),
  }));
  const aliases = await ask('FT.ALIASLIST', name);
  carried.mayLackAliases ||= aliases.type === 'error';
  for (const alias of textsOf(aliases).sort()) carried.alias(alias, name);
  return null;
}

/** Returns what the server has refused, or null. */
async function askForDialect(ask: Ask, carried: CarriedIndexes) {
  const older = await ask('FT.CONFIG', 'GET', 'DEFAULT_DIALECT');
  const isRefused = older.type === 'error';
  const reply = isRefused ? await ask('CONFIG', 'GET', dialectParameter) : older;
  const [, value] =
    'items' in reply ? reply.items.map((item): unknown => plainReply(item)).flat() : [];
  if (isRefused && value === undefined) {
    const second = reply.type === 'error' ? `, and CONFIG GET: ${reply.line}` : '';
    return `it refused FT.CONFIG: ${older.line}${second}`;
  }
  // A release from before the dialects does not know the option.
  const dialect = Number(value ?? 1);
  if (![1, 2, 3, 4].includes(dialect)) return `it named ${dialect}`;
  carried.dialect = dialect;
  return null;
}

/** They are sorted by word, so that equal synonyms give equal definitions. */
function synonymsOf(dump: unknown): Synonyms {
  const unknownForm = new CommandError('ERR the reply of FT.SYNDUMP has an unknown form');
  if (!Array.isArray(dump)) throw unknownForm;
  const synonyms: [word: string, group: string][] = [];
  for (let at = 0; at < dump.length; at += 2) {
    const [word, groups] = dump.slice(at, at + 2) as unknown[];
    if (typeof word !== 'string' || !Array.isArray(groups)) throw unknownForm;
    for (const group of groups) synonyms.push([foldCase(word), String(group)]);
  }
  return synonyms.sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
}

function textsOf(reply: Reply): string[] {
  return 'items' in reply ? reply.items.map((item) => String(plainReply(item))) : [];
}
