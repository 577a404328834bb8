import type { EffectSources } from './effect-recording.ts';
import { FeedRecorder } from './feeds/feed-recorder.ts';
import type { OwnedSlots } from './moves/owned-slots.ts';
import { feedPartOf } from './shards/call-slot.ts';

/**
 * Divides the feeds as the slots are divided, and returns their recorder. It records only while
 * there is a feed, because it slows down every write.
 */
export function connectFeeds(
  { keyspace, executor, scripts }: EffectSources,
  slots: OwnedSlots,
): FeedRecorder {
  const { feeds } = keyspace;
  const recorder = new FeedRecorder(keyspace, executor.capacity, slots);
  feeds.layout = {
    partOf: (db) => feedPartOf(slots, slots.pinned, db),
    partCount: () => slots.count,
  };
  feeds.onChanged(() => {
    const active = feeds.list.length > 0 ? recorder : null;
    if (active === null) {
      recorder.clear();
      keyspace.removeKeyObserver(recorder);
    } else keyspace.addKeyObserver(recorder);
    executor.recordFeeds(active);
    if (scripts !== null) scripts.feeds = active;
  });
  return recorder;
}
