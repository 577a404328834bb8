import type { LogIndex, NodeId } from '@kiwi/raft-core';
import type { Host } from './host.ts';

/** Thinning leaves fewer samples than this, even after years. */
const samplesMax = 512;
/** Thinning overstates a lag by about this share. */
const precision = 0.1;

interface Sample {
  /** The entries up to this one were committed at this time or later. */
  index: LogIndex;
  readonly atMs: number;
}

/**
 * Which members are standbys, and how many seconds of writes each would lose with the main site.
 * Every member notes when entries were committed, because any voter may lead next.
 */
export class Standbys {
  readonly #host: Host<'clock' | 'consensus'>;
  #samples: Sample[] = [];

  constructor(host: Host<'clock' | 'consensus'>) {
    this.#host = host;
  }

  has(member: NodeId): boolean {
    return this.#host.consensus.isStandby(member);
  }

  /**
   * The age of the oldest committed entry that a standby lacks, or at least the time since this
   * node has started. It is null for another member, and on any node but the leader.
   */
  lagMsOf(member: NodeId): number | null {
    const { consensus, clock } = this.#host;
    const { peers, membership } = consensus.raft.status;
    const peer = peers.find(({ id }) => id === member);
    if (peer === undefined || !this.has(member)) return null;
    // A new leader knows only the record of a standby that is down.
    const record = membership.directories?.records.find((one) => one.member === member);
    const held = Math.max(peer.matchIndex, record?.heldIndex ?? 0);
    const oldest = this.#samples.find(({ index }) => index > held);
    return oldest === undefined ? 0 : clock.now() - oldest.atMs;
  }

  /** Call it ten times a second. */
  refresh(): void {
    const { consensus, clock } = this.#host;
    if (!consensus.raft.membership.members.some(({ id }) => this.has(id))) {
      this.#samples.length = 0;
      return;
    }
    const index = consensus.raft.status.commitIndex;
    const atMs = clock.now();
    if (index > (this.#samples.at(-1)?.index ?? 0)) this.#samples.push({ index, atMs });
    if (this.#samples.length > samplesMax) this.#samples = thinned(this.#samples, atMs);
  }
}

function thinned(samples: readonly Sample[], nowMs: number): Sample[] {
  const kept: Sample[] = [];
  for (const sample of samples) {
    const last = kept.at(-1);
    const isNear = last && sample.atMs - last.atMs < precision * (nowMs - sample.atMs);
    if (isNear) last.index = sample.index;
    else kept.push(sample);
  }
  return kept;
}
