// The calls of `FeedMoves`, and how a process answers them.
import { pause } from '@kiwi/kernel';
import { feedEvents } from '@kiwi/keyspace';
import type { FeedDefinition, FeedId } from '@kiwi/keyspace';
import { reachReadPoint } from '@kiwi/redis-server';
import type { ShardSessions } from '@kiwi/redis-shards';
import { empty, integer, message, oneOf, orNull, repeated, rpc, text } from '@kiwi/rpc';
import { feedClockFrame, floorsFrame, outlineFeeds, seedFeedsFrame } from '@kiwi/state-machine';
import type { FeedOutline, FeedOutlines } from '@kiwi/state-machine';
import { ownership } from '../map-messages.ts';
import type { MemberComponents } from '../member-components.ts';
import type { KnownSlots } from '../moving/known-slots.ts';
import type { ShardPeers } from '../shard-peers.ts';

/** A process answers before its caller takes it for lost. */
const attachingMsMax = 2_000;
const attachingStepMs = 20;

const feedId = message<FeedId>({ ms: integer, seq: integer });
export const feedDefinition = message<FeedDefinition>({
  name: text,
  db: integer,
  prefix: text,
  events: repeated(oneOf(...feedEvents)),
  valueBytesMax: integer,
  bytesMax: integer,
  ageMaxSeconds: integer,
  ttlSeconds: integer,
});
const feedOutline = message<FeedOutline>({
  definition: feedDefinition,
  floor: feedId,
  lastId: feedId,
  finishedGroups: repeated(text),
  otherGroups: repeated(text),
});
const outlines = message<FeedOutlines>({
  position: feedId,
  mark: integer,
  feeds: repeated(feedOutline),
});
const shardFeeds = message({ epoch: integer, outlines });

/** A member describes the feeds of its shard, after a read index. */
export const readFeeds = rpc('readFeeds', empty, shardFeeds);
/** A shard without slots takes the feeds of shard 0. It refuses unless it is at that epoch. */
export const seedFeeds = rpc('seedFeeds', shardFeeds, empty);
/** No later record of the receiver's shard gets this id or a smaller one. */
export const raiseFeedClock = rpc('raiseFeedClock', feedId, empty);
/** Shard 0 notes up to where a shard that is about to retire has records. */
export const keepFloors = rpc('keepFloors', outlines, empty);
/**
 * The receiver learns the ownership of shard 0, and gives its subscribers a proxy in every shard in
 * use. The response says why that is not done yet, or is null.
 */
export const attachListeners = rpc('attachListeners', ownership, orNull(text));

interface Node {
  readonly peers: ShardPeers;
  readonly slots: Pick<KnownSlots, 'learn'>;
  readonly routing: Pick<ShardSessions, 'areListenersAttached'>;
}

export function serveFeeds({ peers, slots, routing }: Node, member: MemberComponents): void {
  const { coordinator, redis } = member;
  const { stateMachine } = coordinator;
  peers.serve(readFeeds, async () => {
    const failure = await reachReadPoint(coordinator);
    if (failure !== null) throw new Error(failure);
    if (stateMachine.isPaused) throw new Error('a long script is running');
    return { epoch: stateMachine.slots.epoch, outlines: outlineFeeds(redis.context.keyspace) };
  });
  peers.serve(seedFeeds, async (seed) => {
    await coordinator.commit(seedFeedsFrame.of(seed));
    if (stateMachine.slots.epoch !== seed.epoch)
      throw new Error('the shard has changed while it got its feeds');
  });
  peers.serve(raiseFeedClock, (position) => coordinator.commit(feedClockFrame.of(position)));
  peers.serve(keepFloors, (outlines) => coordinator.commit(floorsFrame.of({ outlines })));
  peers.serve(attachListeners, async (first) => {
    const { clock } = redis.context;
    slots.learn(0, first);
    const endMs = clock.now() + attachingMsMax;
    while (!routing.areListenersAttached) {
      if (clock.now() >= endMs) return 'its subscribers do not hear all shards yet';
      await pause(clock, attachingStepMs);
    }
    return null;
  });
}
