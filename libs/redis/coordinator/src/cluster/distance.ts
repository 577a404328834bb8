import type { NodeId } from '@kiwi/raft-core';
import type { Host } from './host.ts';
import { peerMessage } from '../messages/catalog.ts';

/** A round trip of this length is longer than the work of the nodes for a small batch. */
const farMs = 2;
/** Load delays answers too, so a member is near for this long after one quick answer… */
const nearForMs = 60_000;
/** …and after that until it has given this many slow ones. */
const slowAnswersMin = 20;
/** A member that has not answered for this long helps no batch. */
const silentAfterMs = 3_000;

interface Answers {
  lastMs: number;
  lastQuickMs: number;
  slow: number;
}

/**
 * Finds out whether this node's batches spend most of their time on the network. Their own times
 * cannot tell that from a slow disk, so it times the questions by which members compare clocks.
 */
export class Distance {
  /** Whether the leader is far, or a majority needs a far member. */
  isFar = false;
  /** Whether the leader and a majority have answered quickly. At first, neither flag is set. */
  isNear = false;
  readonly #host: Host<'clock' | 'consensus' | 'peers'>;
  readonly #answers = new Map<NodeId, Answers>();
  #wasWriting = false;

  constructor(host: Host<'clock' | 'consensus' | 'peers'>) {
    this.#host = host;
  }

  /** Takes a `clockAnswer`. */
  answered(from: NodeId, askedMs: number): void {
    const nowMs = this.#host.clock.now();
    if (!(askedMs <= nowMs)) return;
    const answers = this.#answers.getOrInsert(from, { lastMs: 0, lastQuickMs: -Infinity, slow: 0 });
    answers.lastMs = nowMs;
    if (nowMs - askedMs < farMs) answers.lastQuickMs = nowMs;
    answers.slow = nowMs - answers.lastQuickMs < nearForMs ? 0 : answers.slow + 1;
  }

  /** Call it ten times a second. A node that writes asks the members that are not surely near. */
  refresh(isWriting: boolean): void {
    const { clock, consensus, peers } = this.#host;
    const nowMs = clock.now();
    // Under load, near members can look far. The pause after it shows the truth.
    const asks = isWriting || (this.isFar && this.#wasWriting);
    this.#wasWriting = isWriting;
    const { members } = consensus.raft.membership;
    for (const id of this.#answers.keys()) {
      if (!members.some((member) => member.id === id)) this.#answers.delete(id);
    }
    const voters = members.filter(({ role }) => role === 'voter');
    const far: (NodeId | null)[] = [];
    const quick: (NodeId | null)[] = [consensus.node];
    let near = 0;
    for (const { id } of voters) {
      if (id === consensus.node) near++;
      const answers = this.#answers.get(id);
      if (answers === undefined || nowMs - answers.lastMs >= silentAfterMs) continue;
      if (answers.slow >= slowAnswersMin) far.push(id);
      else near++;
      if (answers.slow === 0) quick.push(id);
      if (asks && answers.slow > 0) {
        peers.send(id, ...peerMessage.clockQuestion.of({ askedMs: nowMs }));
      }
    }
    this.isNear = quick.includes(consensus.leader) && 2 * quick.length > voters.length;
    this.isFar = far.includes(consensus.leader) || (far.length > 0 && 2 * near <= voters.length);
  }
}
