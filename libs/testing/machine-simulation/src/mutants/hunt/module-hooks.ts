// Node.js runs these hooks in a thread of its own. They replace the mutated modules as they load.
import type { InitializeHook, LoadHook } from 'node:module';

/** The JavaScript of each mutated module, by its URL. */
export type Replacements = Readonly<Record<string, string>>;

let replacements: Replacements = {};

export const initialize: InitializeHook<Replacements> = (data) => {
  replacements = data;
};

export const load: LoadHook = (url, context, nextLoad) => {
  const source = replacements[url];
  if (source === undefined) return nextLoad(url, context);
  return { format: 'module', source, shortCircuit: true };
};
