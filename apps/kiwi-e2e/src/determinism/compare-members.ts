import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const program = fileURLToPath(new URL('../../dist/determinism/member-program.js', import.meta.url));

export interface MemberRun {
  readonly name: string;
  /** The program and its first arguments that run a script of Node.js. */
  readonly node: readonly [string, ...string[]];
  /** Whether it starts from a checkpoint in the middle. */
  readonly isRestored: boolean;
  /** The budget of a member whose data are on disk. Such a member is not restored. */
  readonly memoryBytes?: number;
}

/** A member that keeps no key in memory, and one that keeps some. */
export const membersOnDisk: readonly MemberRun[] = [0, 1024 * 1024].map((memoryBytes) => ({
  name: `on disk, with a budget of ${memoryBytes} bytes`,
  node: [process.execPath],
  isRestored: false,
  memoryBytes,
}));

export interface Comparison {
  readonly seed: number;
  readonly calls: number;
  readonly members: readonly MemberRun[];
  readonly log: (line: string) => void;
}

/**
 * Runs the same script calls on each member.
 *
 * @returns what differs first, or null if all members agree at each report
 */
export async function compareMembers(comparison: Comparison): Promise<string | null> {
  const { members, log } = comparison;
  const runs = await Promise.all(members.map((member) => reportsOf(member, comparison)));
  const [expected = []] = runs;
  for (const [i, reports] of runs.entries()) {
    const name = members[i]?.name ?? '';
    log(`${name}: ${reports.at(-1) ?? 'nothing'}`);
    const at = expected.findIndex((report, j) => report !== reports[j]);
    if (at !== -1) return `${name}: ${reports[at] ?? 'nothing'} instead of ${expected[at] ?? ''}`;
  }
  return null;
}

async function reportsOf(
  { name, node: [command, ...flags], isRestored, memoryBytes }: MemberRun,
  { seed, calls }: Comparison,
): Promise<readonly string[]> {
  const mode = memoryBytes ?? (isRestored ? 'restored' : []);
  const args = [program, seed, calls, mode].flat().map(String);
  const child = spawn(command, [...flags, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  const reports: string[] = [];
  for await (const line of createInterface(child.stdout)) reports.push(line);
  const [code] = (await ended) as [number | null];
  if (code !== 0) throw new Error(`${name} ended with status ${code ?? 'none'}`);
  return reports;
}
