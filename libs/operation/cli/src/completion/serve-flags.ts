import { helpText } from '@kiwi/cluster-config';

/** The flags of `kiwi serve` in all their spellings, as its help lists them. */
export const serveFlags: readonly string[] = helpText()
  .split('\n')
  .filter((line) => line.startsWith('  --'))
  .flatMap((line) => line.match(/--[a-z\d-]+/g) ?? []);
