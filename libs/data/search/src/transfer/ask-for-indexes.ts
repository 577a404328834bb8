import { plainReply } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';
import { argumentsOfInfo } from '../definition/arguments-of-info.ts';
import type { CarriedIndexes } from './carried-indexes.ts';

/** Sends a command in RESP2. An error of the server is a reply too. */
export type Ask = (...args: readonly string[]) => Promise<Reply>;

export interface AskedIndexes {
  /** Says what the server has refused, so that indexes may be missing. Null: nothing. */
  readonly refusal: string | null;
  /** Whether aliases may be missing. Only recent releases can list them. */
  readonly mayLackAliases: boolean;
}

/** Replaces the content of `carried` with the indexes that a running server has now. */
export async function askForIndexes(ask: Ask, carried: CarriedIndexes): Promise<AskedIndexes> {
  carried.clear();
  let mayLackAliases = false;
  const refused = (command: string, line: string) => ({
    refusal: `it refused ${command}: ${line}`,
    mayLackAliases,
  });
  const list = await ask('FT._LIST');
  if (list.type === 'error') return refused('FT._LIST', list.line);
  for (const name of textsOf(list).sort()) {
    const info = await ask('FT.INFO', name);
    if (info.type === 'error') {
      // A client may have dropped it meanwhile.
      const rest = await ask('FT._LIST');
      if (rest.type !== 'error' && !textsOf(rest).includes(name)) continue;
      return refused(`FT.INFO ${JSON.stringify(name)}`, info.line);
    }
    carried.define(name, () => argumentsOfInfo(plainReply(info)));
    const aliases = await ask('FT.ALIASLIST', name);
    mayLackAliases ||= aliases.type === 'error';
    for (const alias of textsOf(aliases).sort()) carried.alias(alias, name);
  }
  return { refusal: null, mayLackAliases };
}

function textsOf(reply: Reply): string[] {
  return 'items' in reply ? reply.items.map((item) => String(plainReply(item))) : [];
}
