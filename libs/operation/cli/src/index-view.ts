import { isLeader } from '@kiwi/admin-api/health';
import type { ClusterView, IndexState, MemberView } from '@kiwi/admin-api/health';
import { sumOf } from '@kiwi/kernel';
import { table } from './output.ts';

type Shards = readonly (ClusterView | null)[];

/** A search index with all its parts, as `kiwi status --json` shows it. */
interface WholeIndex extends Omit<IndexState, 'fault'> {
  /** The addresses of the members on which it has failed. */
  readonly failed_at: readonly string[];
}

const partOf = ({ status }: MemberView, index: string): IndexState | undefined =>
  status?.indexes?.find(({ name }) => name === index);

/** The sizes count one member of each shard. The state is the worst of all members. */
export function indexesOf(shards: Shards): WholeIndex[] {
  const members = shards.flatMap((view) => view?.members ?? []);
  const names = members.flatMap(({ status }) => status?.indexes?.map(({ name }) => name) ?? []);
  return [...new Set(names)].sort().map((name) => {
    const counted = shards.flatMap((view) => countedPart(view, name) ?? []);
    const parts = members.flatMap((member) => partOf(member, name) ?? []);
    const has = (wanted: string) => parts.some(({ state }) => state === wanted);
    return {
      name,
      state: ['failed', 'building'].find(has) ?? 'ready',
      backfill_ratio: Math.min(...parts.map((part) => part.backfill_ratio)),
      documents: sumOf(counted, (part) => part.documents),
      unindexed_documents: sumOf(counted, (part) => part.unindexed_documents),
      bytes: sumOf(counted, (part) => part.bytes),
      failed_at: members
        .filter((member) => partOf(member, name)?.state === 'failed')
        .map(({ member }) => member.address),
    };
  });
}

/** A finished part has the whole size, and that of the leader is the newest. */
function countedPart(view: ClusterView | null, name: string): IndexState | undefined {
  if (view === null) return undefined;
  const parts = view.members
    .toSorted((a, b) => Number(isLeader(view, b)) - Number(isLeader(view, a)))
    .flatMap((member) => partOf(member, name) ?? []);
  return parts.find(({ state }) => state === 'ready') ?? parts[0];
}

/** A table of the search indexes. It is null if there are none. */
export function indexTable(shards: Shards): string | null {
  const rows = indexesOf(shards).map((index) => {
    const isWhole = shards.every((view) => countedPart(view, index.name)?.state === 'ready');
    const bound = isWhole ? '' : '≥ ';
    return [
      index.name,
      stateText(index),
      `${bound}${index.documents}`,
      `${bound}${index.unindexed_documents}`,
      `${bound}${(index.bytes / 2 ** 20).toFixed(1)} MiB`,
    ];
  });
  const heading = ['INDEX', 'STATE', 'DOCUMENTS', 'NOT INDEXED', 'SIZE'];
  return rows.length === 0 ? null : table([heading, ...rows]);
}

function stateText({ state, backfill_ratio: ratio, failed_at: addresses }: WholeIndex): string {
  if (state === 'failed') return `failed at ${addresses.join(', ')}`;
  return state === 'building' ? `building, ${Math.floor(100 * ratio)} %` : state;
}
