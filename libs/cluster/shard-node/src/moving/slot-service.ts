import type { Clock, Logger } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import type { MemberComponents } from '../member-components.ts';
import type { ShardPeers } from '../shard-peers.ts';
import type { KnownSlots } from './known-slots.ts';
import { awaitSlots, moveSlots, slotState } from './move-calls.ts';
import { serveTarget } from './move-target.ts';
import { SlotMover } from './slot-mover.ts';
import type { MoveLimits } from './slot-mover.ts';
import { SlotNews } from './slot-news.ts';

type Member = Pick<MemberComponents, 'coordinator' | 'redis' | 'latencySeconds'>;

interface Process {
  readonly index: number;
  readonly isServing: boolean;
  readonly slots: KnownSlots;
  readonly peers: ShardPeers;
  readonly capacity: { refusalOf(bytes: number): Promise<string | null> };
}

/** What a process does for moves: as their source, as their target, and for its clients. */
export class SlotService {
  readonly news: SlotNews;
  readonly #process: Process;
  readonly #world: { readonly clock: Clock; readonly logger: Logger; readonly limits: MoveLimits };
  #member: (Member & { readonly mover: SlotMover }) | null = null;

  constructor(process: Process, clock: Clock, logger: Logger, limits: MoveLimits) {
    this.#process = process;
    this.#world = { clock, logger, limits };
    const { slots, peers } = process;
    this.news = new SlotNews(slots, peers, clock);
    serveTarget(peers, {
      coordinator: () => this.#serving.coordinator,
      refusalOfCapacity: (bytes) => process.capacity.refusalOf(bytes),
    });
    peers.serve(awaitSlots, ({ epoch }) =>
      this.news.ownershipAfter(epoch, this.#serving.coordinator.stateMachine.slots),
    );
    peers.serve(slotState, async () => {
      const { coordinator } = this.#serving;
      const failure = await reachReadPoint(coordinator);
      if (failure !== null) throw new Error(failure);
      const { ownership, isBusy } = coordinator.stateMachine.slots;
      return { ownership, isBusy };
    });
    peers.serve(moveSlots, (request) => this.#serving.mover.move(request));
  }

  /** The process has a new member. */
  use({ coordinator, redis, latencySeconds }: Member): void {
    const { index, slots: known, peers } = this.#process;
    const { keyspace, statistics } = redis.context;
    const { slots } = coordinator.stateMachine;
    const load = () => ({
      commands: statistics.commandsProcessed,
      waitedMs: 1000 * (latencySeconds.read.sum + latencySeconds.write.sum),
    });
    const host = { ...this.#world, coordinator, keyspace, peers, known, load };
    this.#member = { coordinator, redis, latencySeconds, mover: new SlotMover(host) };
    const learn = () => known.learn(index, slots.ownership);
    slots.onChanged(learn);
    learn();
  }

  /** Call it ten times a second. */
  tick(): void {
    if (this.#process.isServing) this.#member?.mover.tick();
  }

  get #serving(): Member & { readonly mover: SlotMover } {
    const { isServing, index } = this.#process;
    if (!isServing || this.#member === null)
      throw new Error(`this process does not serve shard ${index}`);
    return this.#member;
  }
}
