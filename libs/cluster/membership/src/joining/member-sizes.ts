import type { Logger } from '@kiwi/kernel';
import { footprintOf, memoryShortfallOf } from '@kiwi/memory';
import type { Layout, MachineSize, MemoryGuard } from '@kiwi/memory';
import type { Announcements } from '../peers/announcements.ts';

interface MemberSizesOptions {
  readonly nodeId: string;
  readonly size: MachineSize;
  readonly memory: Pick<MemoryGuard, 'ledger' | 'members'>;
  readonly announcements: Pick<Announcements, 'sizeOf'>;
  /** The voters that have not failed. One that is down limits nothing. */
  readonly liveVoters: () => readonly string[];
  readonly logger: Logger;
}

/** Decides whether a node is large enough for a cluster without shards. */
export class MemberSizes {
  readonly #options: MemberSizesOptions;
  readonly #postponed = new Set<string>();

  constructor(options: MemberSizesOptions) {
    this.#options = options;
  }

  /** The live voters whose size is known, each with the present data. */
  get voters(): (Layout & { readonly id: string })[] {
    const members = [footprintOf(this.#options.memory.ledger)];
    return this.#options.liveVoters().flatMap((id) => {
      const size = this.#sizeOf(id);
      return size === null ? [] : [{ id, size, members }];
    });
  }

  /** Why this node would make the cluster full, or null. */
  memoryShortfallOf(id: string, size = this.#sizeOf(id)): string | null {
    const members = [footprintOf(this.#options.memory.ledger)];
    return size && memoryShortfallOf(`node ${id}`, { size, members }, this.voters);
  }

  /** The data may have outgrown a learner since it was added. */
  isFitToVote(id: string): boolean {
    const reason = this.memoryShortfallOf(id);
    if (reason === null) this.#postponed.delete(id);
    else if (!this.#postponed.has(id)) {
      this.#postponed.add(id);
      this.#options.logger.warn('promotion_postponed', { member: id, reason });
    }
    return reason === null;
  }

  #sizeOf(id: string): MachineSize | null {
    const { nodeId, size: own, announcements, memory } = this.#options;
    const size = id === nodeId ? own : announcements.sizeOf(id);
    // Its data may have moved to disk since its start.
    const isOnDisk = memory.members.get(id)?.headroom?.isOnDisk === true;
    return size && { ...size, hasBudget: size.hasBudget || isOnDisk };
  }
}
