import { pause } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import type { ShardSessions } from '@kiwi/redis-shards';
import { feedClockFrame, floorsFrame, outlineFeeds, seedFeedsFrame } from '@kiwi/state-machine';
import type { ShardCalls } from '../control/shard-calls.ts';
import type { MemberComponents } from '../member-components.ts';
import type { KnownSlots } from '../moving/known-slots.ts';

/** A process answers before its caller takes it for lost. */
const attachingMsMax = 2_000;
const attachingStepMs = 20;

type Member = Pick<MemberComponents, 'coordinator' | 'redis'>;

interface Node {
  readonly slots: Pick<KnownSlots, 'learn'>;
  readonly routing: Pick<ShardSessions, 'areListenersAttached'>;
}

type Calls = 'readFeeds' | 'seedFeeds' | 'raiseFeedClock' | 'keepFloors' | 'attachListeners';

/** How a process answers the calls of `FeedMoves`. */
export function feedCalls(node: Node, member: () => Member): Pick<ShardCalls, Calls> {
  return {
    async readFeeds() {
      const { coordinator, redis } = member();
      const failure = await reachReadPoint(coordinator);
      if (failure !== null) throw new Error(failure);
      const { stateMachine } = coordinator;
      if (stateMachine.isPaused) throw new Error('a long script is running');
      return { epoch: stateMachine.slots.epoch, outlines: outlineFeeds(redis.context.keyspace) };
    },
    async seedFeeds(seed) {
      const { coordinator } = member();
      await coordinator.commit(seedFeedsFrame.of(seed));
      if (coordinator.stateMachine.slots.epoch !== seed.epoch)
        throw new Error('the shard has changed while it got its feeds');
    },
    raiseFeedClock: (position) => member().coordinator.commit(feedClockFrame.of(position)),
    keepFloors: (outlines) => member().coordinator.commit(floorsFrame.of({ outlines })),
    async attachListeners(ownership) {
      const { slots, routing } = node;
      const { clock } = member().redis.context;
      slots.learn(0, ownership);
      const endMs = clock.now() + attachingMsMax;
      while (!routing.areListenersAttached) {
        if (clock.now() >= endMs) return 'its subscribers do not hear all shards yet';
        await pause(clock, attachingStepMs);
      }
      return null;
    },
  };
}
