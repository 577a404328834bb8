import { isLeader, seriesOf } from '@kiwi/admin-api/health';
import type { ClusterView, Metrics } from '@kiwi/admin-api/health';
import { table } from './output.ts';

type Labels = Readonly<Record<string, string | undefined>>;

/** Without a login, the metrics merge all feeds and groups, and their labels are empty. */
const merged = '(all)';

interface GroupState {
  readonly name: string;
  lag_records: number;
  is_trimmed: boolean;
}

/** A feed with all its parts, as `kiwi status --json` shows it. */
interface FeedState {
  readonly name: string;
  records: number;
  bytes: number;
  /** Those that the metrics name. */
  readonly groups: GroupState[];
}

/** Every member has the feeds of its shard, so only one of each counts. */
function metricsOf(view: ClusterView | null): Metrics | null {
  const members = view?.members.filter(({ metrics }) => metrics?.get('kiwi_loading') === 0) ?? [];
  return (members.find((one) => view && isLeader(view, one)) ?? members[0])?.metrics ?? null;
}

/** @param shards a shard that does not answer is null */
export function feedsOf(shards: readonly (ClusterView | null)[]): FeedState[] {
  const feeds: FeedState[] = [];
  const all = (name: Parameters<typeof seriesOf>[1]) =>
    shards.flatMap((view) => seriesOf(metricsOf(view), name));
  const feedOf = ({ feed = '' }: Labels) =>
    foundOrAdded(feeds, { name: feed || merged, records: 0, bytes: 0, groups: [] });
  const groupOf = (labels: Labels) =>
    foundOrAdded(feedOf(labels).groups, {
      name: labels['feed'] ? (labels['group'] ?? '') : merged,
      lag_records: 0,
      is_trimmed: false,
    });
  for (const { labels, value } of all('kiwi_feed_records')) feedOf(labels).records += value;
  for (const { labels, value } of all('kiwi_feed_bytes')) feedOf(labels).bytes += value;
  for (const { labels, value } of all('kiwi_feed_group_lag_records'))
    groupOf(labels).lag_records += value;
  for (const { labels, value } of all('kiwi_feed_group_trimmed'))
    groupOf(labels).is_trimmed ||= value === 1;
  return feeds;
}

function foundOrAdded<Item extends { readonly name: string }>(items: Item[], item: Item): Item {
  const found = items.find(({ name }) => name === item.name);
  if (found === undefined) items.push(item);
  return found ?? item;
}

/** A table of the feeds. It is null if there are none. */
export function feedTable(shards: readonly (ClusterView | null)[]): string | null {
  const bound = shards.some((view) => metricsOf(view) === null) ? '≥ ' : '';
  const groupText = ({ name, lag_records, is_trimmed }: GroupState) =>
    `${name} ${bound}${lag_records}${is_trimmed ? ' (trimmed)' : ''}`;
  const rows = feedsOf(shards).map(({ name, records, bytes, groups }) => [
    name,
    `${bound}${records}`,
    `${bound}${(bytes / 2 ** 20).toFixed(1)} MiB`,
    groups.map(groupText).join(', ') || '-',
  ]);
  return rows.length === 0 ? null : table([['FEED', 'RECORDS', 'SIZE', 'LAG OF GROUPS'], ...rows]);
}
