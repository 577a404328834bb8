import type { Groups } from '@kiwi/sharding';

/**
 * The Raft groups that shard 0 has founded and retired, part of its replicated state. Every change
 * names the generation that it follows, so a repeated or late one has no effect.
 */
export class FoundedGroups {
  #groups: Groups | null = null;

  /** Null while the cluster has the groups with which it was founded. */
  stored(): Groups | null {
    return this.#groups;
  }

  /** Keeps the first `kept` groups, and founds one behind them for each list of machines. */
  change(after: number, kept: number, founders: readonly (readonly number[])[]): void {
    const { generation: present = 0, original = kept, later = [] } = this.#groups ?? {};
    if (after !== present || kept < 1 || kept > original + later.length) return;
    const generation = present + 1;
    this.#groups = {
      generation,
      original: Math.min(original, kept),
      later: [
        ...later.slice(0, Math.max(0, kept - original)),
        ...founders.map((machines) => ({ generation, founders: machines })),
      ],
    };
  }

  replaceWith(groups: Groups | null): void {
    this.#groups = groups;
  }
}
