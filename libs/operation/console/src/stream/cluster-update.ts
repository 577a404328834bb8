import { examine, quorumOf } from '@kiwi/admin-api/health';
import type { ConsoleUpdate } from '../browser/console-data.ts';
import { groupFindings } from './group-findings.ts';
import type { GroupView } from './node-report.ts';
import type { Reports } from './reports.ts';

export type ClusterKnowledge = GroupView & Pick<ConsoleUpdate, 'mode'>;

/** The next message to the page of a cluster without shards. It updates `seen`. */
export function clusterUpdate(
  cluster: ClusterKnowledge,
  reports: Reports,
  seen: Map<string, number>,
): ConsoleUpdate {
  const isFirst = seen.size === 0;
  const members = cluster.members.map((one) => ({
    ...one,
    state: reports.of(one.id)?.state ?? null,
  }));
  const news = members.map(({ id }) => ({
    id,
    ...reports.recordOf(id)?.newsFor(seen, String(id)),
  }));
  const group = {
    shard: 0,
    isInUse: members.length > 0,
    hasLeader: cluster.leaderId !== null,
    // A member that is only suspected may answer in a moment.
    processes: members.map(({ id, role, health }) => ({
      machine: id,
      role,
      isAlive: health !== 'failed',
    })),
    findings: groupFindings(
      members.flatMap(({ id }) => reports.of(id) ?? []),
      reports.wallClock(),
    ),
  };
  return {
    ...cluster,
    atMs: reports.wallClock(),
    isFirst,
    members,
    findings: examine({ hasShards: false, machines: members, groups: [group] }),
    spareVoters: quorumOf(group).spare,
    points: Object.fromEntries(news.map(({ id, points = [] }) => [id, points])),
    events: news.flatMap(({ events = [] }) => events).sort((a, b) => a.atMs - b.atMs),
  };
}
