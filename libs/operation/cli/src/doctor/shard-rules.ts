import type { ClusterView } from '../cluster-view.ts';
import type { ShardLayout } from '../shards/shard-layout.ts';
import { examine } from './examine.ts';
import type { Finding } from './finding.ts';

const silent: Finding = {
  code: 'no_majority',
  severity: 'critical',
  what: 'No voter answers.',
  why: 'Its keys can be neither read nor written.',
  advice: 'Start the machines that "kiwi members" lists for it.',
};

const unbalanced: Finding = {
  code: 'unbalanced',
  severity: 'warning',
  what: 'Some shards are not on the machines where they belong.',
  why: 'They have too few copies, share a zone, or load the machines unevenly.',
  advice: 'Run "kiwi rebalance". With --dry-run, it shows what would move.',
};

/** Checks each shard. What several of them have in common is one finding. */
export function examineShards(
  layout: ShardLayout,
  views: readonly (ClusterView | null)[],
  nowMs: number,
): readonly Finding[] {
  const found = new Map<string, { finding: Finding; shards: number[] }>();
  for (const [shard, view] of views.entries()) {
    for (const finding of view === null ? [silent] : examine(view, nowMs)) {
      const shards = found.get(finding.what)?.shards ?? [];
      found.set(finding.what, { finding, shards: [...shards, shard] });
    }
  }
  const findings = [...found.values()].map(({ finding, shards }) => {
    const where = shards.length === views.length ? 'All shards' : `Shard ${shards.join(', ')}`;
    return { ...finding, what: `${where}: ${finding.what}` };
  });
  const isMoving = layout.shards.some(({ members }) =>
    members.some(({ role }) => role !== 'voter'),
  );
  if (isMoving || layout.moves.length > 0) findings.push(unbalanced);
  return findings.sort((a, b) => a.severity.localeCompare(b.severity));
}
