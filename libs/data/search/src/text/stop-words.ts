/** The words that an index leaves out, unless it has a list of its own. */
export const defaultStopWords: ReadonlySet<string> = new Set(
  `a an and are as at be but by for if in into is it no not of on or such that the their then there
   these they this to was will with`.split(/\s+/),
);
