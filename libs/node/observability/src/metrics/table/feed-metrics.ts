import type { FeedSample } from '../metrics-source.ts';
import { greatest, sum } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

type Group = FeedSample['groups'][number];

const ofFeed = (name: string, figure: (feed: FeedSample) => number, help: string) =>
  ({
    name,
    type: 'gauge',
    help,
    labels: ['feed'],
    withoutNames: sum,
    read: ({ feeds = [] }) => feeds.map((feed) => [[feed.name], figure(feed)]),
  }) satisfies MetricDefinition;

const ofGroup = (
  name: string,
  figure: (group: Group) => number,
  help: string,
  withoutNames = sum,
) =>
  ({
    name,
    type: 'gauge',
    help,
    labels: ['feed', 'group'],
    withoutNames,
    read: ({ feeds = [] }) =>
      feeds.flatMap((feed) =>
        feed.groups.map((group) => [[feed.name, group.name], figure(group)] as const),
      ),
  }) satisfies MetricDefinition;

/** The change feeds, or their parts in this shard. */
export const feedMetrics: readonly MetricDefinition[] = [
  ofFeed('kiwi_feed_records', ({ records }) => records, 'Records that a feed keeps.'),
  ofFeed('kiwi_feed_bytes', ({ bytes }) => bytes, 'Size of a feed, as MAXBYTES counts it.'),
  ofFeed('kiwi_feed_groups', ({ groupCount }) => groupCount, 'Consumer groups of a feed.'),
  ofGroup(
    'kiwi_feed_group_lag_records',
    ({ lag }) => lag,
    'Kept records that a group has not read, for the ten groups of a feed that are furthest behind.',
  ),
  ofGroup(
    'kiwi_feed_group_trimmed',
    ({ isTrimmed }) => Number(isTrimmed),
    '1 while such a group has missed records and gets -TRIMMED, or a pending one is gone.',
    greatest,
  ),
];
