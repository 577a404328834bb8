// An operator follows this advice in an emergency, so the simulator does exactly what it says.
import { hasLog, isAlive, rebuildOf, votersOf } from './cluster-view.ts';
import type { ClusterView, Members, MemberView } from './cluster-view.ts';
import { nameOf, namesOf } from './finding.ts';
import type { Finding } from './finding.ts';

const listed = (members: readonly MemberView[]): string => namesOf(members).toLowerCase();

/** Whether lost data directories keep the cluster from electing a leader. */
export function lostQuorumFinding(view: ClusterView): Finding | null {
  if (view.status.leader_id !== null) return null;
  const voters = votersOf(view);
  const isQuorum = (some: readonly MemberView[]) => 2 * some.length > voters.length;
  const live = voters.filter((one) => isAlive(one) && !isLost(view, one));
  // Every quorum has a voter with each committed entry, unless it consists of old copies.
  const oldCopies = isQuorum(live) && live.every(lacksCommits) ? live : [];
  const lost = voters.filter((one) => isLost(view, one) || oldCopies.includes(one));
  const kept = voters.filter((one) => !lost.includes(one));
  // Among equal logs, an intact member comes first, because its other shards are whole too.
  const intactFirst = new Set([...kept, ...view.members]);
  const [best] = [...intactFirst].filter(hasLog).sort(byLog);
  if (lost.length === 0 || isQuorum(kept.filter(isAlive))) return null;
  // The founders of a new cluster are empty too, but they have heard of no data.
  if (best === undefined && !lost.some(knowsOfData)) return null;
  const what = `The data of ${listed(lost)} are missing, so no quorum has them.`;
  if (isQuorum(kept)) {
    const why = 'The cluster accepts no writes, because it could lose acknowledged ones.';
    const missing = kept.filter((one) => !isAlive(one));
    const advice = `Start ${listed(missing)}. The others are then rebuilt.`;
    return { code: 'no_majority', severity: 'critical', what, why, advice };
  }
  const { last_index: index, last_term: term } = best?.status ?? {};
  const why = best
    ? `${nameOf(best)} has the most data of those that answer: entry ${index} of term ${term}.`
    : 'None of those that answer has any data, but they know that the cluster has had some.';
  const advice = recoveryAdvice(view, lost, best);
  return { code: 'quorum_lost', severity: 'critical', what, why, advice };
}

const knowsOfData = ({ status }: MemberView): boolean =>
  status?.waiting?.startsWith('its data directory is empty') === true;

const lacksCommits = ({ status }: MemberView): boolean =>
  status?.waiting?.endsWith('has committed entries that it lacks') === true;

/** A recovery loses writes, so it comes after everything that may bring them back. */
function recoveryAdvice(view: Members, lost: readonly MemberView[], best?: MemberView): string {
  const silent = view.members.filter((one) => !isAlive(one));
  const former = lost.filter((one) => rebuildOf(view, one)?.reason === 'former_directory');
  const others = lost.filter((one) => !former.includes(one));
  const steps = [];
  if (silent.length > 0) steps.push(`Start ${listed(silent)}, which may have later writes.`);
  if (former.length > 0) {
    steps.push(
      `Restart ${listed(former)} with the later data directory, which may have later writes.`,
      'If a volume was once not mounted, that directory lies beneath the mount point.',
    );
  }
  if (others.length > 0)
    steps.push(`If volumes are not mounted, mount them and restart ${listed(others)}.`);
  const source = best ? listed([best]) : 'a standby or a backup';
  steps.push(
    `Otherwise recover from ${source}, which loses any write that it lacks.`,
    'See "Recover from quorum loss" in docs/operating/backup.md.',
  );
  return steps.join(' ');
}

function isLost(view: Members, one: MemberView): boolean {
  const rebuild = rebuildOf(view, one);
  // A member whose rebuild is postponed still has its log, and votes.
  if (rebuild) return rebuild.obstacle === null;
  return one.status?.last_index === 0 && one.status.waiting !== undefined;
}

function byLog({ status: a }: MemberView, { status: b }: MemberView): number {
  return (b?.last_term ?? 0) - (a?.last_term ?? 0) || (b?.last_index ?? 0) - (a?.last_index ?? 0);
}

/** Whether members have committed different entries. */
export function forkFinding({ members }: Members): Finding | null {
  const forks = members.flatMap(({ status }) => status?.forks ?? []);
  if (forks.length === 0) return null;
  const isLed = ({ status }: MemberView) => (status?.leader_id ?? null) !== null;
  const named = members.filter(isLed).flatMap(({ status }) => status?.forks ?? []);
  const apart = members.filter((one) => {
    const isNamed = named.some(({ node_id }) => node_id === one.member.node_id);
    return !isLed(one) && (isNamed || one.status?.forks !== undefined);
  });
  const index = Math.min(...forks.map((fork) => fork.index));
  const where = `The histories part at log entry ${index}, or before.`;
  const page = 'See "Two histories" in docs/operating/recovery.md.';
  const cause = 'Old copies of data directories have elected a leader.';
  const finding = { code: 'two_histories', severity: 'critical' } as const;
  if (apart.length === 0 || !members.some(isLed)) {
    const reporting = members.filter(({ status }) => status?.forks !== undefined);
    return {
      ...finding,
      what: `There are two histories, says ${listed(reporting)}. ${where}`,
      why: `${cause} Each side has acknowledged writes that the other lacks.`,
      advice: `Start the missing members, and delete no data directory. ${page}`,
    };
  }
  return {
    ...finding,
    what: `The quorum has another history than ${listed(apart)}. ${where}`,
    why: `${cause} The quorum serves without acknowledged writes that only ${listed(apart)} may have.`,
    advice:
      `Stop ${listed(apart)}, and export those writes. ` +
      `Then restart ${listed(apart)} with an empty data directory. ${page}`,
  };
}
