import type { Session } from '@kiwi/redis-server';
import type { ShardNetwork } from '../shard-network.ts';
import { SharedLane } from './shared-lane.ts';

/** A lane that has ended is not replaced for this many ticks. */
const restTicks = 30;
/** A lane without calls ends after one or two of these periods. */
const idleTicks = 100;
/** Clients with further users and databases have proxies of their own. */
const lanesMax = 1024;

export interface LaneKind {
  readonly shard: number;
  readonly carriesReads: boolean;
  /** The requests that give a proxy the client's state and epoch. */
  readonly opening: string;
}

type Members = Pick<ShardNetwork, 'open' | 'isNear' | 'busyClientsMin'>;

interface Entry {
  /** The ids of the clients that have asked for the lane before it opened. */
  readonly askers: Set<number>;
  lane: SharedLane | null;
  ticksLeft: number;
}

/** The lanes from this process to the shards of its machine. */
export class SharedLanes {
  readonly #network: Members;
  readonly #entries = new Map<string, Entry>();

  constructor(network: Members) {
    this.#network = network;
  }

  /** The lane for a client's calls, which may not be open yet. Null if there is none. */
  laneFor(client: Pick<Session, 'id' | 'isBorrowed'>, kind: LaneKind): SharedLane | null {
    const { shard, carriesReads, opening } = kind;
    const key = `${shard} ${carriesReads} ${opening}`;
    const entry = this.#entries.get(key);
    if (entry === undefined) {
      if (this.#entries.size < lanesMax)
        this.#entries.set(key, { askers: new Set([client.id]), lane: null, ticksLeft: idleTicks });
      return null;
    }
    if (entry.lane !== null) return entry.lane;
    const { size } = entry.askers.add(client.id);
    // A borrowed client shows that the machine has many.
    if (size < 2 || (size < this.#network.busyClientsMin && !client.isBorrowed)) return null;
    const opened = this.#network.isNear(shard) ? this.#network.open(shard, 0) : null;
    if (opened?.isRemote === false)
      entry.lane = new SharedLane(opened.stream, opening, carriesReads);
    else opened?.stream.abort();
    return entry.lane;
  }

  /** Call it ten times a second. */
  tick(): void {
    for (const [key, entry] of this.#entries) {
      const { lane } = entry;
      if (lane?.hasEnded === true) entry.ticksLeft = Math.min(entry.ticksLeft, restTicks);
      if (--entry.ticksLeft > 0) continue;
      if (lane?.isOpen === true && lane.isUsed) {
        lane.isUsed = false;
        entry.ticksLeft = idleTicks;
      } else {
        lane?.retire();
        this.#entries.delete(key);
      }
    }
  }
}
