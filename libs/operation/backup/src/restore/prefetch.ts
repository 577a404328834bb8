/** Hides the latency of a store. A piece has about 8 MiB at most, so this needs little memory. */
const aheadMax = 8;

/**
 * The results of `read` in the order of the items, while the next few are being read. A failure
 * counts only when its item is reached.
 */
export async function* prefetch<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result], void, undefined> {
  const pending: Promise<Result>[] = [];
  for (const [i, item] of items.entries()) {
    for (const later of items.slice(i + pending.length, i + aheadMax)) {
      const result = read(later);
      result.catch(() => undefined);
      pending.push(result);
    }
    yield [item, await (pending.shift() as Promise<Result>)];
  }
}
