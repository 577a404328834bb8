import { rebuildOf } from './cluster-view.ts';
import type { Members, MemberView } from './cluster-view.ts';
import { nameOf, warning } from './finding.ts';
import type { Finding } from './finding.ts';

const causes: Readonly<Record<string, readonly [what: string, advice: string]>> = {
  empty_directory: [
    'its data directory was empty',
    'Unless you have replaced its disk, check that its volume is mounted.',
  ],
  former_directory: [
    'it runs in a data directory that a later one had replaced',
    'If its volume was once not mounted, the later directory lies beneath the mount point.',
  ],
  old_copy: [
    'its data directory was an old copy',
    'Unless you have restored a snapshot of its disk, check that the disk honors fsync.',
  ],
  differs: [
    'its data differed from those of the majority',
    'Test the RAM of its host, and keep its folder damaged-<time> for a bug report.',
  ],
  damaged: ['its data were corrupt', 'Check the disk and the RAM of its host.'],
};

/** Says why a member is being rebuilt, such as `its data directory was empty`. */
export const causeOf = (reason: string): string => causes[reason]?.[0] ?? reason;

/** Who is being rebuilt, who waits, and who has met another cluster. */
export function rebuildFindings(view: Members): (Finding | null)[] {
  return view.members.flatMap((one) => [
    rebuildFinding(view, one),
    waitFinding(one),
    foreignPeerFinding(one),
    aloneFinding(one),
  ]);
}

function rebuildFinding(view: Members, one: MemberView): Finding | null {
  const rebuild = rebuildOf(view, one);
  if (!rebuild) return null;
  const { reason, obstacle } = rebuild;
  const advice = causes[reason]?.[1] ?? 'Its log has the details.';
  if (obstacle === null) {
    const what = `${nameOf(one)} is being rebuilt, because ${causeOf(reason)}.`;
    return warning('member_rebuilding', what, 'It votes again when it has caught up.', advice);
  }
  return {
    code: 'rebuild_postponed',
    severity: 'critical',
    what: `${nameOf(one)} serves no data, because ${causeOf(reason)}.`,
    why: `It cannot be rebuilt yet: ${obstacle}.`,
    advice,
  };
}

function waitFinding(one: MemberView): Finding | null {
  const waiting = one.status?.waiting;
  if (waiting === undefined || one.status?.forks !== undefined) return null;
  const advice =
    'Start the missing members, and check that all volumes are mounted. ' +
    'See "A lost disk" in docs/operating/recovery.md.';
  const what = `${nameOf(one)} has no leader: ${waiting}.`;
  return warning('member_waits', what, 'It serves no data.', advice);
}

function foreignPeerFinding(one: MemberView): Finding | null {
  const foreignPeers = one.status?.other_cluster;
  if (foreignPeers === undefined) return null;
  return {
    code: 'other_cluster',
    severity: 'critical',
    what: `${nameOf(one)} finds another cluster at the address of member ${foreignPeers.join(' and ')}.`,
    why: 'Founders that had all lost their data may have bootstrapped it. Each side keeps its own data.',
    advice: 'See "Two clusters" in docs/operating/recovery.md.',
  };
}

function aloneFinding(one: MemberView): Finding | null {
  if (one.status?.bootstraps_alone !== true) return null;
  return warning(
    'bootstraps_alone',
    `${nameOf(one)} lists only itself in cluster.members.`,
    'If it loses its disk while the others cannot reach it, it bootstraps a second cluster.',
    'Replace that setting with cluster.join and the addresses of the other members.',
  );
}
