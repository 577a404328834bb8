/**
 * The candidate that was most likely meant by a mistyped name. Null if none is close enough: the
 * limit is one typing error in a name of up to four letters, otherwise two, or one per three
 * letters if that is more. Ties go to the earlier candidate.
 */
export function nearestName(name: string, candidates: readonly string[]): string | null {
  let best: string | null = null;
  let bestDistance = typosMax(name) + 1;
  for (const candidate of withSameSubject(name, candidates)) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance && distance < candidate.length) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

function typosMax(text: string): number {
  return text.length < 5 ? 1 : Math.max(2, Math.floor(text.length / 3));
}

const wordsOf = (name: string): string[] => name.toLowerCase().split(/[-_]/);

/**
 * Leaves out the names that differ by a whole word, which is no typing error. So `set-max-…` leads
 * to no setting of `zset` or `hash`, and `tls-cert` not to `tls-port`.
 */
function withSameSubject(name: string, candidates: readonly string[]): readonly string[] {
  const words = wordsOf(name);
  const ofSubject = candidates.filter((candidate) => wordsOf(candidate)[0] === words[0]);
  const isSubjectKnown = words.length > 1 && ofSubject.length > 0;
  return (isSubjectKnown ? ofSubject : candidates).filter((candidate) => {
    const others = wordsOf(candidate);
    if (others.length !== words.length) return true;
    return words.every((word, i) => editDistance(word, others[i] ?? '') <= typosMax(word));
  });
}

/** `; did you mean X?`, or an empty string. */
export function suggestion(name: string, candidates: readonly string[]): string {
  const nearest = nearestName(name, candidates);
  return nearest === null ? '' : `; did you mean ${nearest}?`;
}

/**
 * The number of insertions, deletions, replacements and swaps of neighbours that turn one word into
 * the other (optimal string alignment, the restricted Damerau-Levenshtein distance).
 */
export function editDistance(from: string, to: string): number {
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: to.length + 1 }, (_, j) => j);
  for (let i = 1; i <= from.length; i++) {
    const current = [i];
    for (let j = 1; j <= to.length; j++) {
      const same = from[i - 1] === to[j - 1];
      const replaced = (previous[j - 1] ?? 0) + (same ? 0 : 1);
      const shorter = Math.min(replaced, (previous[j] ?? 0) + 1, (current[j - 1] ?? 0) + 1);
      const swap = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      current.push(swap ? Math.min(shorter, (beforePrevious[j - 2] ?? 0) + 1) : shorter);
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[to.length] ?? 0;
}
