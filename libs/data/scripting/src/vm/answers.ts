import { toCInt, toCLong } from '../libraries/c-integers.ts';
import { question } from '../lua/corrections.ts';
import type { LuaStatePointer } from '../lua/lua-api.ts';
import { functionsWithLongArguments, mailbox } from '../lua/lua-layout.ts';
import type { LuaContext } from './lua-context.ts';
import { BudgetSpent } from './work-budget.ts';

/** A position that is beyond the end of every string, and whose sums fit into 32 bits. */
const farPosition = 2 ** 30;

/** Answers a question of the code in `corrections.ts`. */
export function answer(context: LuaContext, which: number, state: LuaStatePointer): number {
  const { machine, isFirstRevision } = context;
  if (which === question.hugeUnpack) {
    if (isFirstRevision) throw new BudgetSpent('too many results to unpack');
    return 0;
  }
  if (which === question.nullText) {
    if (isFirstRevision) return 0;
    machine.pushText(state, 'userdata: (nil)');
    return 1;
  }
  if (isFirstRevision) return -(2 ** 31);
  const number = machine.bytes.readDoubleLE(mailbox.number);
  if (!functionsWithLongArguments.includes(machine.runningFunction(state))) return toCInt(number);
  return Math.max(-farPosition, Math.min(toCLong(number), farPosition));
}
