import type { Finding, GroupHealth } from '@kiwi/admin-api/health';
import { machineOf } from '@kiwi/sharding';
import type { ShardRecord } from '@kiwi/sharding';
import type { ConsoleShard, ShardProcess } from '../browser/shards-data.ts';
import { isReachable, isVoter } from '../browser/shards/shard-facts.ts';
import type { GroupView, NodeReport } from '../stream/node-report.ts';

type Assessment = Pick<ConsoleShard, 'condition' | 'term' | 'processes'>;
type Member = Pick<GroupView['members'][number], 'id' | 'role'>;
/** A node that still runs without shards cannot be asked. */
type Answer = NodeReport | 'unsharded' | null;

/**
 * The state of a shard, from what its processes say now. The map only supplies the members while
 * no leader tells them: it goes on naming a leader that has died.
 *
 * @param answers by machine, for all machines
 */
export function assessShard(
  record: Pick<ShardRecord, 'term' | 'members'>,
  answers: ReadonlyMap<number, Answer>,
): Assessment {
  const answerOf = (member: number): Answer => answers.get(machineOf(member)) ?? null;
  const reports = [...answers.values()].filter(isReport).filter(isOfMember);
  const term =
    reports.length === 0 ? record.term : Math.max(...reports.map(({ group }) => group.term));
  const views = reports.map(({ group }) => group).filter((group) => group.term === term);
  const named = views.find(({ leaderId }) => leaderId !== null)?.leaderId ?? null;
  const ofNamed = reports.find(({ group }) => group.term === term && leads(group));
  const members: readonly Member[] =
    ofNamed?.group.members ??
    record.members.map((one) => ({ id: one.id, role: one.isVoter ? 'voter' : 'learner' }));

  /** A member that does not answer this page counts while another one hears from it. */
  const followsNamed = (member: number): boolean => {
    const answer = answerOf(member);
    if (isReport(answer)) return answer.group.term === term && answer.group.leaderId === named;
    return answer === 'unsharded' || views.some((view) => healthIn(view, member) === 'healthy');
  };
  const voters = members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  const isLed =
    named !== null && followsNamed(named) && voters.filter(followsNamed).length > voters.length / 2;
  const ofLeader = isLed ? ofNamed : undefined;

  const processes = [...answers].map(([machine, answer]): ShardProcess => {
    const member = members.find(({ id }) => machineOf(id) === machine);
    const state = isReport(answer) ? answer.state : null;
    const contact = answer === 'unsharded' ? answer : state === null ? 'silent' : 'answers';
    if (member === undefined) {
      return { machine, role: 'forwarder', contact, lagEntries: null, state };
    }
    const isFailed = ofLeader !== undefined && healthIn(ofLeader.group, member.id) === 'failed';
    return {
      machine,
      role: isLed && member.id === named ? 'leader' : member.role,
      contact: isFailed && answer !== null ? 'cutOff' : contact,
      lagEntries: ofLeader?.state.lagEntries[member.id] ?? null,
      lagMs: ofLeader?.state.standbyLagMs[member.id],
      state,
    };
  });
  return { condition: isLed ? 'led' : conditionWithoutLeader(processes), term, processes };
}

function conditionWithoutLeader(processes: readonly ShardProcess[]): ConsoleShard['condition'] {
  const voters = processes.filter(({ role }) => role === 'voter');
  const answering = voters.filter(({ contact }) => contact !== 'silent');
  if (answering.length === 0) return 'silent';
  // Such members may have a leader, but they do not say.
  const unsharded = answering.filter(({ contact }) => contact === 'unsharded');
  const isHidden = unsharded.length === answering.length && unsharded.length > voters.length / 2;
  return isHidden ? 'unknown' : 'leaderless';
}

const isReport = (answer: Answer): answer is NodeReport =>
  answer !== 'unsharded' && answer !== null;

const isOfMember = ({ group }: NodeReport): boolean => group.members.some(({ isSelf }) => isSelf);

const leads = ({ members }: GroupView): boolean =>
  members.some(({ isSelf, isLeader }) => isSelf && isLeader);

const healthIn = ({ members }: GroupView, member: number) =>
  members.find(({ id }) => id === member)?.health;

export function healthOf(
  row: Pick<ConsoleShard, 'index' | 'processes'> & Partial<ConsoleShard>,
  findings: readonly Finding[],
): GroupHealth {
  const { index: shard, isInUse = false, condition, processes } = row;
  return {
    shard,
    isInUse,
    hasLeader: condition === 'led' || condition === 'unknown',
    processes: processes.map((one) => ({
      machine: one.machine,
      role: isVoter(one) ? 'voter' : one.role,
      isAlive: isReachable(one),
    })),
    findings,
  };
}
