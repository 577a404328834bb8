/** The number of arguments of each option of XADD and XTRIM, without the sign of a threshold. */
const optionLengths: ReadonlyMap<string, number> = new Map(
  Object.entries({
    ...{ nomkstream: 1, maxlen: 2, minid: 2, limit: 2 },
    ...{ keepref: 1, delref: 1, acked: 1, idmpauto: 2, idmp: 3 },
  }),
);

/** A replicated XADD or XTRIM without the options that have no effect on its result. */
export function withPlainStreamOptions(args: readonly string[]): readonly string[] {
  const options: (readonly [name: string, words: readonly string[]])[] = [];
  let at = 2;
  while (at < args.length) {
    const name = (args[at] as string).toLowerCase();
    const length = optionLengths.get(name);
    if (length === undefined) break;
    const hasSign = isThreshold(name) && (args[at + 1] === '=' || args[at + 1] === '~');
    options.push([name, args.slice(at, (at += hasSign ? length + 1 : length))]);
  }
  const threshold = options.find(([name]) => isThreshold(name))?.[1];
  const kept = options.filter(([name]) => {
    // After trimming approximately, Redis replicates the exact result, but leaves LIMIT in place.
    if (name === 'limit') return threshold?.[1] !== '=';
    if (name === 'delref' || name === 'acked') return threshold !== undefined;
    return name !== 'keepref';
  });
  if (kept.length === options.length) return args;
  return [...args.slice(0, 2), ...kept.flatMap(([, words]) => words), ...args.slice(at)];
}

const isThreshold = (name: string): boolean => name === 'maxlen' || name === 'minid';
