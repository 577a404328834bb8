/** The groups of each word, or the words of each group. */
type Lists = ReadonlyMap<string, readonly string[]>;

const inverses = new WeakMap<Lists, Lists>();
const none: readonly string[] = [];

/** The other words that share a group with a word, sorted. */
export function synonymsOf(groupsByWord: Lists, word: string): readonly string[] {
  const groups = groupsByWord.get(word);
  if (groups === undefined) return none;
  const wordsByGroup = inverses.getOrInsertComputed(groupsByWord, inverseOf);
  const words = new Set(groups.flatMap((group) => wordsByGroup.get(group) ?? none));
  words.delete(word);
  return [...words].sort();
}

function inverseOf(groupsByWord: Lists): Lists {
  const wordsByGroup = new Map<string, string[]>();
  for (const [word, groups] of groupsByWord) {
    for (const group of groups) wordsByGroup.getOrInsert(group, []).push(word);
  }
  return wordsByGroup;
}
