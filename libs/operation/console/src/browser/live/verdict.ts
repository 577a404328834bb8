import type { ConsoleMember, ConsoleUpdate, NodeState } from '../console-data.ts';

export interface Verdict {
  readonly level: 'healthy' | 'changing' | 'attention' | 'trouble';
  readonly title: string;
  readonly detail: string;
}

export interface Problem extends Omit<Verdict, 'level'> {
  /** Two or three words, for a place that says whom they concern. */
  readonly brief: string;
}

/** These concern how a cluster is set up, and not how it runs, so the first line omits them. */
const setupCodes = ['no_backup', 'open_to_clients', 'open_to_members'];

/** Whether the cluster is healthy, in one line, and what follows from it. */
export function verdictOf({ members, leaderId, mode }: ConsoleUpdate): Verdict {
  const voters = members.filter(({ role }) => role === 'voter');
  const up = voters.filter(isUp);
  const majority = Math.floor(voters.length / 2) + 1;
  if (members.length === 0) {
    const detail = 'Add it to a cluster with “kiwi add”, or make it the first member of a new one.';
    return { level: 'attention', title: 'This node is not a member of a cluster', detail };
  }
  if (leaderId === null) {
    const findings = members.flatMap(({ state }) => state?.findings ?? []);
    const wait = findings.find(({ code }) => code === 'member_waits');
    const verdict = withoutLeader(up.length, voters.length, majority);
    return wait === undefined ? verdict : { ...verdict, detail: `${wait.what} ${wait.advice}` };
  }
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
  const problem = members.flatMap(({ state }) => problemsOf(state))[0];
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
export function problemsOf(state: NodeState | null, prefix = ''): readonly Problem[] {
  return (state?.findings ?? [])
    .filter(({ code }) => !setupCodes.includes(code))
    .map(({ code, what, why, advice }) => ({
      brief: code.replace(/^(member|storage|following)_/, '').replaceAll('_', ' '),
      title: prefix + what.replace(/\.$/, ''),
      detail: `${why} ${advice}`,
    }));
}
