import type { LogIndex, NodeId, RaftStatus } from '@kiwi/raft-core';
import type { Host } from './host.ts';
import { peerMessage } from '../messages/catalog.ts';
import type { Message } from '../messages/catalog.ts';

export type ReplicationProgressHost = Host<'consensus' | 'peers'>;

type Answer = (count: number) => void;

/**
 * The number of other nodes on which entries are durable, for WAIT. Applied entries are committed,
 * so a majority has them. The leader knows more, and is asked through the peer channel. Questions
 * and answers may be lost, so callers must ask again.
 */
export class ReplicationProgress {
  readonly #host: ReplicationProgressHost;
  #lastQuestion = 0;
  readonly #asked = new Map<number, Answer>();

  constructor(host: ReplicationProgressHost) {
    this.#host = host;
  }

  /**
   * The minimum number of other nodes that have an entry applied here. It follows from the commit
   * or, on the leader, from the progress of its peers.
   */
  known(index: LogIndex): number {
    const { node, raft } = this.#host.consensus;
    const { status } = raft;
    return status.role === 'leader' ? this.#othersThrough(node, index) : othersByCommit(status);
  }

  /**
   * Asks the leader if that is another node. `answer` is called once, or never if a message is
   * lost. `forget` cancels the question.
   */
  ask(index: LogIndex, answer: Answer): { forget(): void } {
    const { peers, consensus } = this.#host;
    const { leader, role } = consensus.raft.status;
    const id = ++this.#lastQuestion;
    if (leader !== null && role !== 'leader') {
      this.#asked.set(id, answer);
      peers.send(leader, ...peerMessage.progressQuestion.of({ id, index }));
    }
    return { forget: () => void this.#asked.delete(id) };
  }

  /** Handles a question of another node. Only a leader can answer it. */
  questioned(from: NodeId, { id, index }: Message<'progressQuestion'>): void {
    const { status } = this.#host.consensus.raft;
    if (status.role !== 'leader') return;
    const count = this.#othersThrough(from, index);
    this.#host.peers.send(from, ...peerMessage.progressAnswer.of({ id, count }));
  }

  answered({ id, count }: Message<'progressAnswer'>): void {
    const answer = this.#asked.get(id);
    this.#asked.delete(id);
    answer?.(count);
  }

  /**
   * The number of nodes other than `asking` that have the log up to `index` on disk, as known by
   * the leader. It reaches the number of voters only if both sites have the entry. A member that
   * joins or moves, or a client of a standby, would otherwise get that number from one site.
   */
  #othersThrough(asking: NodeId, index: LogIndex): number {
    const { consensus } = this.#host;
    const { id, persistedIndex, peers, membership } = consensus.raft.status;
    const all = [{ id, matchIndex: persistedIndex }, ...peers];
    const holders = all.filter(({ matchIndex }) => matchIndex >= index);
    const count = holders.filter((one) => one.id !== asking).length;
    const sitesOf = (some: typeof all) => new Set(some.map((it) => consensus.isAtStandby(it.id)));
    if (sitesOf(holders).size === sitesOf(all).size) return count;
    return Math.min(count, membership.members.filter(({ role }) => role === 'voter').length - 1);
  }
}

/** A majority of the voters without this node. */
function othersByCommit({ membership }: RaftStatus): number {
  const voters = membership.members.filter(({ role }) => role === 'voter').length;
  const outgoing = membership.outgoing.length;
  return Math.floor((outgoing > 0 ? Math.min(voters, outgoing) : voters) / 2);
}
