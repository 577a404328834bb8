import { differencesOf, votersOf } from './cluster-view.ts';
import type { ClusterView, Members, MemberView } from './cluster-view.ts';
import { nameOf, namesOf, warning } from './finding.ts';
import type { Finding } from './finding.ts';
import { forkFinding, lostQuorumFinding } from './lost-data-rules.ts';
import { causeOf } from './rebuild-rules.ts';

/** Whether the members can agree, also after the next failure. */
export function consensusFindings(view: ClusterView): (Finding | null)[] {
  return [forkFinding(view), lostQuorumFinding(view), votersFinding(view), releaseFinding(view)];
}

function votersFinding(view: ClusterView): Finding | null {
  const { status, members } = view;
  const voters = votersOf(view).length;
  if (status.mode === 'standalone') return null;
  if (members.length === 0) return outsiderFinding(status);
  if (voters === 1) {
    return {
      code: 'single_voter',
      severity: 'warning',
      what: 'The cluster has one voter.',
      why: 'It cannot tolerate any failure.',
      advice: status.shard
        ? 'Use three machines, and cluster.replicas = 3.'
        : 'Add two members: kiwi add <host:port>.',
    };
  }
  if (voters % 2 === 1) return null;
  return {
    code: 'even_voters',
    severity: 'warning',
    what: `The cluster has ${voters} voters, an even number.`,
    why: `It tolerates no more failures than ${voters - 1} would.`,
    advice: 'Add one member, or remove one.',
  };
}

/** A node that has moved its files aside knows no members until a leader reaches it. */
function outsiderFinding({ node_id: id, rebuild }: ClusterView['status']): Finding {
  const finding = {
    code: 'not_a_member',
    severity: 'critical',
    why: 'It serves no data.',
  } as const;
  if (rebuild === undefined) {
    const advice =
      'Its route /readyz gives the reason. To check the cluster, ask one of its members.';
    return { ...finding, what: `Node ${id} is not a member of a cluster.`, advice };
  }
  const what = `Node ${id} waits for a leader to rebuild it, because ${causeOf(rebuild.reason)}.`;
  return { ...finding, what, advice: 'To check the cluster, ask another member.' };
}

function releaseFinding({ members }: ClusterView): Finding | null {
  const releases = new Set(members.flatMap((one) => one.status?.version ?? []));
  if (releases.size < 2) return null;
  return {
    code: 'different_releases',
    severity: 'warning',
    what: `The members run different releases: ${[...releases].sort().join(', ')}.`,
    why: 'New features stay disabled until all members are upgraded.',
    advice: 'Complete the upgrade.',
  };
}

const heldMsMax = 7 * 24 * 3_600_000;

export function heldUpgradeFinding({ members }: Members, nowMs: number): Finding | null {
  const late = members.filter(
    ({ status }) => nowMs - (status?.upgrade_held_since_ms ?? nowMs) > heldMsMax,
  );
  if (late.length === 0) return null;
  return warning(
    'upgrade_not_finalized',
    `${namesOf(late)} began an upgrade over a week ago, and it is not finalized.`,
    'The features and fixes that change the log stay disabled.',
    'Run "kiwi upgrade --finalize", or roll back. See docs/operating/upgrades.md.',
  );
}

const steps = 'See "A member that differs" in docs/operating/recovery.md.';

/** Whether the members hold the same data. */
export function differenceFindings(view: Members): readonly Finding[] {
  return view.members.flatMap((member) => findingsOf(view, member));
}

function findingsOf(view: Members, member: MemberView): readonly Finding[] {
  const differences = differencesOf(view, member);
  if (differences.length === 0) return [];
  // A member that was cut off from some others may have seen no majority where they saw one.
  const outvoted = differences.filter(({ is_outvoted }) => is_outvoted);
  const areas = new Set((outvoted.length > 0 ? outvoted : differences).map(({ area }) => area));
  const where = new Intl.ListFormat('en').format(areas);
  const finding =
    outvoted.length > 0
      ? {
          what: `${nameOf(member)} has diverged from the majority in ${where}.`,
          why: 'Its clients may have got wrong answers.',
          advice: `It stops serving, and rebuilds itself. ${steps}`,
        }
      : {
          what: `${nameOf(member)} has diverged from another member in ${where}.`,
          why: 'There is no majority to show which of them is correct, so all go on serving.',
          advice: `Find out which is wrong, and remove it. ${steps}`,
        };
  return [{ code: 'member_differs', severity: 'critical', ...finding }];
}
