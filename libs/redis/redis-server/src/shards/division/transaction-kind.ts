/**
 * Several libraries put MULTI and EXEC around unrelated keys only to save round trips. Their bytes
 * do not say so. So the commands of a transaction decide whether it may be divided among shards.
 *
 * - `mset`: one MSET, alone or with an expiry for each of its keys. It asks for no more than MSET
 *   does, except that a key gets its value and its deadline together. Every part keeps that.
 * - `series`: only unconditional SETs, only deletions, or only EXISTS. A cache sends these, but so
 *   does a program that needs all or nothing. Only the operator knows which it is.
 * - `atomic`: any other. It is never divided.
 */
export type TransactionKind = 'mset' | 'series' | 'atomic';

type Args = readonly string[];

const nameOf = (args: Args): string => (args[0] as string).toLowerCase();

/** A series consists of commands that all pass the same one of these tests. */
const seriesTests: readonly ((args: Args) => boolean)[] = [
  isUnconditionalSet,
  (args) => /^(?:del|unlink)$/.test(nameOf(args)) && args.length === 2,
  (args) => nameOf(args) === 'exists' && args.length === 2,
];

export function kindOfTransaction(commands: readonly Args[]): TransactionKind {
  const [first = [''], ...rest] = commands;
  if (nameOf(first) === 'mset') return isMsetWithExpiries(first, rest) ? 'mset' : 'atomic';
  return seriesTests.some((test) => commands.every(test)) ? 'series' : 'atomic';
}

function isMsetWithExpiries(mset: Args, rest: readonly Args[]): boolean {
  if (mset.length % 2 === 0) return false;
  if (rest.length === 0) return true;
  const keys = new Set(mset.filter((_, at) => at % 2 === 1));
  const expiresAnother = (args: Args) =>
    /^p?expire(?:at)?$/.test(nameOf(args)) && args.length === 3 && keys.delete(args[1] as string);
  return rest.every(expiresAnother) && keys.size === 0;
}

function isUnconditionalSet(args: Args): boolean {
  if (nameOf(args) !== 'set') return /^p?setex$/.test(nameOf(args));
  return args.length === 3 || (args.length === 5 && /^[ep]x(?:at)?$/i.test(args[3] as string));
}
