import type {
  ConsoleMember,
  ConsoleUpdate,
  Finding,
  NodeState,
  StreamUpdate,
} from '../console-data.ts';

export interface Verdict {
  readonly level: 'healthy' | 'changing' | 'attention' | 'trouble';
  readonly title: string;
  readonly detail: string;
}

interface Problem extends Omit<Verdict, 'level'> {
  /** Two or three words, for a place that says whom they concern. */
  readonly brief: string;
}

/** These concern how a cluster is set up, and not how it runs, so the first line omits them. */
const setupCodes = ['no_backup', 'open_to_clients'];

/** Whether the cluster is healthy, in one line, and what follows from it. */
export function verdictOf(update: ConsoleUpdate): Verdict {
  const { members, mode } = update;
  if (members.length === 0) {
    const detail = 'Add it to a cluster with “kiwi add”, or make it the first member of a new one.';
    return { level: 'attention', title: 'This node is not a member of a cluster', detail };
  }
  const all = members.length === 1 ? 'The only member is' : `All ${members.length} members are`;
  const [title, detail] =
    mode === 'standalone'
      ? ['This node is healthy', 'Standalone, no replicas.']
      : [`${all} healthy`, reserve(update, 'voter')];
  return worstFinding(update) ?? { level: 'healthy', title, detail };
}

export function worstFinding({ findings }: StreamUpdate): Verdict | null {
  const worst = findings.find(({ code }) => !setupCodes.includes(code));
  if (worst === undefined) return null;
  const { title, detail } = problemOf(worst);
  return { level: worst.severity === 'critical' ? 'trouble' : 'attention', title, detail };
}

export function reserve({ spareVoters: spare }: StreamUpdate, noun: string): string {
  if (spare <= 0) return `If a ${noun} fails, reads and writes may stop.`;
  return `${spare === 1 ? `One ${noun}` : `${spare} ${noun}s`} may fail without an interruption.`;
}

/** A member that is only suspected may answer in a moment. */
export const isUp = ({ health }: ConsoleMember): boolean => health !== 'failed';

/** What needs attention on a member that works. */
export function problemsOf(state: NodeState | null): readonly Problem[] {
  return (state?.findings ?? []).filter(({ code }) => !setupCodes.includes(code)).map(problemOf);
}

function problemOf({ code, what, why, advice }: Finding): Problem {
  const brief = code.replace(/^(member|storage|following)_/, '').replaceAll('_', ' ');
  return { brief, title: what.replace(/\.$/, ''), detail: `${why} ${advice}` };
}
