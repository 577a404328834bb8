import type { ConsoleMember, ConsoleUpdate, NodeState } from '../console-data.ts';
import { capital, percent } from '../view/format.ts';

export interface Verdict {
  readonly level: 'healthy' | 'changing' | 'attention' | 'trouble';
  readonly title: string;
  readonly detail: string;
}

export interface Problem extends Omit<Verdict, 'level'> {
  /** Two or three words, for a place that says whom they concern. */
  readonly brief: string;
}

/** From this share on, a disk or the memory is nearly full. */
const nearlyFull = 0.9;

/** Whether the cluster is healthy, in one line, and what follows from it. */
export function verdictOf({ members, leaderId, mode }: ConsoleUpdate): Verdict {
  const voters = members.filter(({ role }) => role === 'voter');
  const up = voters.filter(isUp);
  const majority = Math.floor(voters.length / 2) + 1;
  if (members.length === 0) {
    const detail = 'Add it to a cluster with “kiwi add”, or make it the first member of a new one.';
    return { level: 'attention', title: 'This node is not a member of a cluster', detail };
  }
  if (leaderId === null) return withoutLeader(up.length, voters.length, majority);
  const spare = up.length - majority;
  const silent = members.filter((member) => !isUp(member));
  if (silent.length > 0) {
    const who = silent.map(({ id }) => id).join(' and ');
    const subject = silent.length === 1 ? `Node ${who} is` : `Nodes ${who} are`;
    return {
      level: 'attention',
      title: `${subject} unreachable`,
      detail: `${up.length} of ${voters.length} voters are up, so reads and writes continue. ${reserve(spare)}`,
    };
  }
  const problem = members.flatMap(problemsOf)[0];
  if (problem !== undefined)
    return { level: 'attention', title: problem.title, detail: problem.detail };
  if (mode === 'standalone') {
    return { level: 'healthy', title: 'This node is healthy', detail: 'Standalone, no replicas.' };
  }
  const all = members.length === 1 ? 'The only member' : `All ${members.length} members`;
  const title = `${all} ${members.length === 1 ? 'is' : 'are'} healthy`;
  return { level: 'healthy', title, detail: reserve(spare) };
}

/** A member that is only suspected may answer in a moment. */
export const isUp = ({ isSelf, health }: ConsoleMember): boolean => isSelf || health !== 'failed';

function withoutLeader(up: number, voters: number, majority: number): Verdict {
  const detail =
    up < majority
      ? `${up} of ${voters} voters are up, and ${majority} are needed. Start the others: until then, reads and writes wait.`
      : 'An election is in progress, which takes about a second. Until then, reads and writes wait.';
  return { level: 'trouble', title: 'The cluster has no leader', detail };
}

function reserve(spare: number): string {
  if (spare <= 0) return 'If another voter fails, reads and writes stop.';
  const many = spare === 1 ? 'One voter' : `${spare} voters`;
  return `${many} may fail without an interruption.`;
}

/** What needs attention on a member that works. */
export const problemsOf = ({ id, state }: ConsoleMember): readonly Problem[] =>
  problemsAt(`node ${id}`, state);

/** @param name of the member, in lower case */
export function problemsAt(name: string, state: NodeState | null): readonly Problem[] {
  if (state === null) return [];
  const { suspended, loading, warnings, diskBytes, diskUsedBytes } = state;
  const { memoryBytes, memoryBytesMax } = state;
  const problems: Problem[] = [];
  const add = (brief: string, title: string, detail: string) =>
    problems.push({ brief, title, detail });
  if (suspended !== null) add('disk fails', `The disk of ${name} refuses writes`, `${suspended}.`);
  if (loading) {
    add('loading', `${capital(name)} is loading its data`, 'It serves as soon as it is done.');
  }
  for (const warning of warnings) {
    add('needs attention', `${capital(name)} needs attention`, `${capital(warning)}.`);
  }
  if (!loading && state.storage?.isOnDisk === false) {
    const detail = 'Its budget waits until all members run this release.';
    add('budget waits', `${capital(name)} still keeps all data in memory`, detail);
  }
  if (diskBytes !== null && diskUsedBytes !== null && diskUsedBytes > nearlyFull * diskBytes) {
    const detail = `${percent(diskUsedBytes / diskBytes)} is used. A full disk stops the node.`;
    add('disk nearly full', `The disk of ${name} is nearly full`, detail);
  }
  if (memoryBytesMax !== null && memoryBytes > nearlyFull * memoryBytesMax) {
    const detail = `${percent(memoryBytes / memoryBytesMax)} is used. At the limit, it evicts keys or refuses writes.`;
    add('memory nearly full', `The memory of ${name} is nearly full`, detail);
  }
  return problems;
}
