import { constant, isBelow, load, store, subtract, when } from '@kiwi/wasm';

/**
 * Where the credit of a script is: the bytes that it may still copy, hash, compare or look through
 * before the host charges it. One instruction of Lua can do this with megabytes, so a limit of
 * instructions alone would not bound the time.
 *
 * The address is below all data of the module. A saved memory image includes it.
 */
export const creditAddress = 8;

/**
 * Where a second credit is, for the rounds of Lua's own loops. The first revision does not count
 * them as work, so they must not touch the other credit. Each run begins with a full one.
 */
export const loopCreditAddress = 4;

/**
 * Code that takes a cost from the credit.
 * @param cost code that leaves the number of bytes on the stack
 * @param used code that calls the host when nothing is left
 */
export function takeCredit(
  cost: readonly number[],
  used: readonly number[],
  address = creditAddress,
): number[] {
  return [
    ...[constant(0), constant(0), load(address), cost, subtract, store(address)],
    ...[constant(0), load(address), constant(0), isBelow, when([...used])],
  ].flat();
}
