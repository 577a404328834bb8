/** The synonyms of a search index: each folded word with a group, in the order of their adding. */
export type Synonyms = readonly (readonly [word: string, group: string])[];

/** They are part of the replicated behaviour. */
export const synonymLimits = { count: 50_000, bytes: 256 } as const;

export const tooManySynonyms = `ERR An index can have at most ${synonymLimits.count} synonyms, and a word or the id of a group at most ${synonymLimits.bytes} bytes`;

export function fitSynonymLimits(synonyms: Synonyms): boolean {
  const { count, bytes } = synonymLimits;
  return (
    synonyms.length <= count &&
    synonyms.every((it) => it[0].length <= bytes && it[1].length <= bytes)
  );
}

/** Adds the words that the group lacks. Without any, it returns the same list. */
export function withSynonyms(
  synonyms: Synonyms,
  group: string,
  words: readonly string[],
): Synonyms {
  const added = new Set(words);
  for (const [word, other] of synonyms) if (other === group) added.delete(word);
  if (added.size === 0) return synonyms;
  return [...synonyms, ...Array.from(added, (word) => [word, group] as const)];
}

/** The calls that give an index these synonyms, in Kiwi or Redis. */
export function synonymCalls(index: string, synonyms: Synonyms = []): string[][] {
  const calls = new Map<string, string[]>();
  for (const [word, group] of synonyms) {
    calls.getOrInsert(group, ['FT.SYNUPDATE', index, group]).push(word);
  }
  return [...calls.values()];
}
