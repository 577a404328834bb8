import type { Clock } from '@kiwi/kernel';
import { noClient } from '@kiwi/redis-server';
import type { ProcessName } from '@kiwi/rpc';
import { machineOf } from '@kiwi/sharding';
import type { ShardNetwork } from '../shard-network.ts';
import { readFigures } from './statistics-topics.ts';

const ageMsMax = 1_000;
const patienceMs = 1_000;
/** For a process that is probably down. It is still asked, so that its return is noticed. */
const doubtfulPatienceMs = 50;

/** Fields of INFO by name. */
export type Figures = ReadonlyMap<string, string>;

export interface ProcessFigures extends ProcessName {
  /** Null if the process has not answered in time. */
  readonly figures: Figures | null;
}

type Round = Promise<readonly ProcessFigures[]>;

/**
 * Fetches the figures of the other processes. One round of questions runs at a time and serves all
 * clients, so a crowd that sends INFO costs the cluster no more than one impatient client.
 */
export class ClusterFigures {
  readonly #network: Pick<ShardNetwork, 'peers' | 'map'>;
  readonly #clock: Pick<Clock, 'now' | 'schedule'>;
  /** The processes that were late in their last round, and have not answered since. */
  readonly #silent = new Set<string>();
  #last: { readonly round: Round; endedMs: number } | null = null;
  #next: Round | null = null;

  constructor(
    network: Pick<ShardNetwork, 'peers' | 'map'>,
    clock: Pick<Clock, 'now' | 'schedule'>,
  ) {
    this.#network = network;
    this.#clock = clock;
  }

  /** The running round, or one that has ended within the last second. */
  recent(): Round {
    const last = this.#last;
    return last !== null && this.#clock.now() - last.endedMs < ageMsMax ? last.round : this.fresh();
  }

  /** A round that begins after this call. */
  fresh(): Round {
    return (this.#next ??= Promise.resolve(this.#last?.round).then(() => this.#begin()));
  }

  async #begin(): Round {
    const round = Promise.all(this.#network.peers.others.map((one) => this.#ask(one)));
    const last = (this.#last = { round, endedMs: Infinity });
    this.#next = null;
    await round;
    last.endedMs = this.#clock.now();
    return round;
  }

  #ask(process: ProcessName): Promise<ProcessFigures> {
    const key = `${process.machine} ${process.shard}`;
    const isDoubtful = this.#silent.has(key) || this.#isDown(process);
    return new Promise((resolve) => {
      const cancel = this.#clock.schedule(isDoubtful ? doubtfulPatienceMs : patienceMs, () => {
        this.#silent.add(key);
        end(null);
      });
      const end = (figures: Figures | null): void => {
        cancel();
        resolve({ ...process, figures });
      };
      this.#network.peers.call(process, readFigures, { client: noClient, args: null }).then(
        (fields) => {
          this.#silent.delete(key);
          end(new Map(fields));
        },
        () => end(null),
      );
    });
  }

  #isDown({ machine, shard }: ProcessName): boolean {
    const members = this.#network.map.shards[shard]?.members ?? [];
    return members.some(({ id, health }) => machineOf(id) === machine && health === 'down');
  }
}
