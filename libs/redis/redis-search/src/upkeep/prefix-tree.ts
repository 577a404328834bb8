/** The tree ends here, so that a long prefix takes no more memory than its text. */
const depthMax = 24;

interface Branch<T> {
  /** The next bytes, and their branches. A search of so few is quicker than a `Map`. */
  readonly bytes: number[];
  readonly next: Branch<T>[];
  readonly ends: { readonly prefix: string; readonly item: T }[];
}

const newBranch = <T>(): Branch<T> => ({ bytes: [], next: [], ends: [] });

function branchAt<T>({ bytes, next }: Branch<T>, byte: number): Branch<T> | undefined {
  for (let i = 0; i < bytes.length; i++) if (bytes[i] === byte) return next[i];
  return undefined;
}

/** Finds the prefixes of a key. Its cost hardly depends on how many others there are. */
export class PrefixTree<T> {
  readonly #root = newBranch<T>();

  add(prefix: string, item: T): void {
    let branch = this.#root;
    for (let i = 0; i < Math.min(prefix.length, depthMax); i++) {
      let next = branchAt(branch, prefix.charCodeAt(i));
      if (next === undefined) {
        branch.bytes.push(prefix.charCodeAt(i));
        branch.next.push((next = newBranch()));
      }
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
      branch = depth < key.length ? branchAt(branch, key.charCodeAt(depth)) : undefined;
    }
  }
}
