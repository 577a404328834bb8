/** The tree ends here, so that a long prefix takes no more memory than its text. */
const depthMax = 24;

interface Branch<T> {
  readonly next: Map<number, Branch<T>>;
  readonly ends: { readonly prefix: string; readonly item: T }[];
}

const newBranch = <T>(): Branch<T> => ({ next: new Map(), ends: [] });

/** Finds the prefixes of a key. Its cost does not depend on how many others there are. */
export class PrefixTree<T> {
  readonly #root = newBranch<T>();

  add(prefix: string, item: T): void {
    let branch = this.#root;
    for (let i = 0; i < Math.min(prefix.length, depthMax); i++) {
      const next = branch.next.get(prefix.charCodeAt(i)) ?? newBranch<T>();
      branch.next.set(prefix.charCodeAt(i), next);
      branch = next;
    }
    branch.ends.push({ prefix, item });
  }

  /** Visits an item once for each of its prefixes that the key has. */
  match(key: string, visit: (item: T, key: string) => void): void {
    let branch: Branch<T> | undefined = this.#root;
    for (let depth = 0; branch !== undefined; depth++) {
      const { ends } = branch;
      for (let i = 0; i < ends.length; i++) {
        const { prefix, item } = ends[i] as Branch<T>['ends'][number];
        if (depth < depthMax || key.startsWith(prefix)) visit(item, key);
      }
      branch = depth < key.length ? branch.next.get(key.charCodeAt(depth)) : undefined;
    }
  }
}
