import type { RaftCore } from '../core/raft-core.ts';
import type { LogIndex, Membership } from '../core/types.ts';

/**
 * Decides whether the only voter may serve linearizable reads while it is suspended. Nobody can
 * commit without it, but its state may lack entries that an earlier process or a peer has already
 * acknowledged.
 */
export class SuspendedReads {
  readonly #lastIndexAtStart: LogIndex;
  #hasHadPeers: boolean;

  /** @param core as it was restored at the start of the node */
  constructor(core: RaftCore) {
    this.#lastIndexAtStart = core.lastIndex;
    // A removed leader continues until its removal is committed.
    this.#hasHadPeers = core.membershipIndex > core.commitIndex;
    this.follow(core.membership);
  }

  follow({ members, outgoing }: Membership): void {
    this.#hasHadPeers ||= members.length > 1 || outgoing.length > 0;
  }

  areCurrent(core: RaftCore, stateIndex: LogIndex): boolean {
    // A member that is being rebuilt may be the only voter merely in its own past.
    if (!core.mayCampaign) return false;
    return stateIndex >= (this.#hasHadPeers ? core.persistedIndex : this.#lastIndexAtStart);
  }
}
