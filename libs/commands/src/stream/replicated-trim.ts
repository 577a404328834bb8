/** The number of arguments of each option before the id of XADD. */
const optionLengths: Readonly<Record<string, number>> = { nomkstream: 1, limit: 2 };

/**
 * After trimming approximately, Redis replicates XADD and XTRIM with the exact length that
 * resulted, but leaves LIMIT in place. From a client, this would be an error. Returns such a call
 * without LIMIT, and others unchanged.
 */
export function withoutReplicatedLimit(args: readonly string[]): readonly string[] {
  let limitAt = 0;
  let isExact = false;
  for (let at = 2; at < args.length;) {
    const option = (args[at] as string).toLowerCase();
    if (option === 'maxlen' || option === 'minid') {
      const sign = args[at + 1];
      isExact = sign === '=';
      at += isExact || sign === '~' ? 3 : 2;
      continue;
    }
    if (option === 'limit') limitAt = at;
    const length = optionLengths[option];
    if (length === undefined) break;
    at += length;
  }
  return isExact && limitAt > 0 ? args.toSpliced(limitAt, 2) : args;
}
