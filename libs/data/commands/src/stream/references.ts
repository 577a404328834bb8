import { compareStreamIds, formatStreamId, streamIdMax } from '@kiwi/datatypes';
import type { ConsumerGroup, StreamId, StreamValue, TrimFilter } from '@kiwi/datatypes';

/**
 * What deleting an entry means for the groups:
 * - `keepref`: it stays pending in them;
 * - `delref`: it is no longer pending in any;
 * - `acked`: it is deleted only if all have read and acknowledged it.
 */
export type ReferencePolicy = 'keepref' | 'delref' | 'acked';

/** The policy that a lower-case word names, or null. */
export function policyOf(word: string): ReferencePolicy | null {
  return word === 'keepref' || word === 'delref' || word === 'acked' ? word : null;
}

/** Applies a policy to the entries that one command is about to delete. */
export class References implements TrimFilter {
  readonly upTo: StreamId = streamIdMax;
  /** The ids that {@link takes} has allowed to go. */
  readonly taken: StreamId[] = [];
  private readonly groups: readonly ConsumerGroup[];
  private readonly policy: ReferencePolicy;
  private readonly acknowledged = new Map<ConsumerGroup, StreamId[]>();

  constructor({ groups }: StreamValue, policy: ReferencePolicy) {
    this.groups = groups;
    this.policy = policy;
    if (policy !== 'acked') return;
    for (const { lastId } of groups) {
      if (compareStreamIds(lastId, this.upTo) < 0) this.upTo = lastId;
    }
  }

  /** Whether the entry may be deleted. */
  takes(id: StreamId): boolean {
    if (this.policy === 'acked' && this.isNeeded(id)) return false;
    if (this.policy === 'delref') for (const group of this.groups) this.acknowledge(group, id);
    this.taken.push(id);
    return true;
  }

  /** Returns false if the entry was not pending in the group. */
  acknowledge(group: ConsumerGroup, id: StreamId): boolean {
    if (!group.acknowledge(id)) return false;
    const ids = this.acknowledged.get(group);
    if (ids === undefined) this.acknowledged.set(group, [id]);
    else ids.push(id);
    return true;
  }

  /** What has happened to the groups, as commands of Redis 7.0. */
  effects(key: string): (readonly string[])[] {
    return Array.from(this.acknowledged, ([{ name }, ids]) => [
      ...['XACK', key, name],
      ...ids.map(formatStreamId),
    ]);
  }

  private isNeeded(id: StreamId): boolean {
    if (compareStreamIds(id, this.upTo) > 0) return true;
    return this.groups.some((group) => group.findPending(id) !== null);
  }
}
