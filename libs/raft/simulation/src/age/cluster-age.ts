import type { SeededRandom } from '@kiwi/kernel/testing';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { HardState, LogIndex, NodeId, RaftEffect, Term } from '@kiwi/raft-core';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import type { DurableSnapshot } from '../disk/simulated-snapshot-store.ts';
import { crossedBoundary, drawAge } from './age.ts';
import type { CounterGrowth } from './age.ts';

/** The values from which a cluster's counters count on. All are 0 in a new cluster. */
export interface ClusterAge {
  /** The first members begin with a snapshot of an empty state at this index. */
  readonly index: LogIndex;
  readonly term: Term;
  /** The monotonic clocks, and the time for which each core has been awake at its start. */
  readonly clockMs: number;
  /** The heartbeat round at each start of a core. */
  readonly round: number;
  /** The write ticket at each start of a core. */
  readonly ticket: number;
  /** The id of the last snapshot transfer at each start of a core. */
  readonly transfer: number;
  readonly requestId: number;
}

/** The name of a counter. */
export type AgedCounter = keyof ClusterAge;

const tenYearsMs = 10 * 365.25 * 24 * 3600 * 1000;
/** The load is 50,000 requests a second. */
const tenYearsOfRequests = 50 * tenYearsMs;
/** A cluster in constant trouble has an election and a snapshot transfer each minute. */
const tenYearsOfMinutes = tenYearsMs / 60_000;

const growth: Readonly<Record<AgedCounter, CounterGrowth>> = {
  index: { tenYears: tenYearsOfRequests, reach: 200 },
  term: { tenYears: tenYearsOfMinutes, reach: 3 },
  clockMs: { tenYears: tenYearsMs, reach: 5000 },
  round: { tenYears: tenYearsOfRequests, reach: 100 },
  ticket: { tenYears: tenYearsOfRequests, reach: 100 },
  transfer: { tenYears: tenYearsOfMinutes, reach: 2 },
  requestId: { tenYears: tenYearsOfRequests, reach: 200 },
};

export const agedCounters = Object.keys(growth) as readonly AgedCounter[];

/** A number for each counter. */
export function perCounter(valueOf: (counter: AgedCounter) => number): Record<AgedCounter, number> {
  const pairs = agedCounters.map((counter) => [counter, valueOf(counter)]);
  return Object.fromEntries(pairs) as Record<AgedCounter, number>;
}

export const noAge: ClusterAge = perCounter(() => 0);

/** Draws each counter by itself, so that a mix-up of two counters shows too. */
export function drawClusterAge(random: SeededRandom): ClusterAge {
  return perCounter((counter) => drawAge(random, growth[counter]));
}

/** What the first members of a cluster have on their disks. */
export interface Past {
  readonly hardState: HardState;
  readonly snapshot: DurableSnapshot | null;
}

/** The disks of an aged cluster look like those of one that was restored from a backup. */
export function pastOf(
  age: ClusterAge,
  voters: readonly NodeId[],
  stateMachine: () => SimulatedStateMachine,
): Past {
  const { index } = age;
  const term = Math.max(age.term, index > 0 ? 1 : 0);
  const hardState = { term, votedFor: null, commitIndex: index };
  if (index === 0) return { hardState, snapshot: null };
  const members = voters.map((id) => ({ id, address: id }));
  const bytes = stateMachine().snapshot?.() ?? Uint8Array.of(0);
  return { hardState, snapshot: { meta: foundingSnapshot(index, term, members), bytes } };
}

/** The highest value that each counter has had on any node, as far as effects show it. */
export class CounterPeaks {
  readonly #peaks = perCounter(() => 0);

  /** Call after each step of a core. */
  stepped(clockMs: number, effects: readonly RaftEffect[]): void {
    this.#note('clockMs', clockMs);
    for (const effect of effects) {
      if (effect.type === 'commit') this.#note('index', effect.index);
      else if (effect.type === 'respond') this.#note('requestId', effect.id);
      else if (effect.type === 'loadSnapshot') this.#note('transfer', effect.transfer);
      else if (effect.type === 'persist') {
        this.#note('ticket', effect.ticket);
        this.#note('term', effect.hardState?.term ?? 0);
      } else if (effect.type === 'send' && effect.message.type === 'heartbeat') {
        this.#note('round', effect.message.round);
      }
    }
  }

  /** The counters that have reached a boundary from below. */
  crossedSince(age: ClusterAge): readonly AgedCounter[] {
    return agedCounters.filter((name) => crossedBoundary(age[name], this.#peaks[name]) !== null);
  }

  #note(counter: AgedCounter, value: number): void {
    if (value > this.#peaks[counter]) this.#peaks[counter] = value;
  }
}
