// What Linux reports about processes. A process may end at any moment, and then counts as zero.
import { readFileSync, readdirSync } from 'node:fs';
import { at } from '../../common/lists.ts';
import { sum } from './statistics.ts';

/** The unit of times in /proc/PID/stat. */
const ticksPerSecond = 100;

/** The private memory in bytes of all processes that one has started, directly or not. */
export function memoryOfDescendants(ancestor = process.pid) {
  return sum(descendantsOf([ancestor]).map((pid) => memoryField(pid, 'RssAnon')));
}

/** The current and the highest resident memory of a process in bytes. */
export function residentMemory(pid: number) {
  return { now: memoryField(pid, 'VmRSS'), highest: memoryField(pid, 'VmHWM') };
}

/** The CPU time of these processes and of all that they have started, also of ended ones. */
export function processorSecondsOf(pids: number[]) {
  return sum([...pids, ...descendantsOf(pids)].map(ownAndEndedSeconds));
}

export function mainThreadSeconds(pid: number) {
  return Number(read(pid, `task/${pid}/schedstat`).split(' ')[0]) / 1e9;
}

function ownAndEndedSeconds(pid: number) {
  const [user = 0, system = 0, ...ofEndedChildren] = statOf(pid).slice(11, 15).map(Number);
  // The ticks are coarse. The times of the threads are exact, but lack the threads that have ended.
  const threads = orElse([], () => readdirSync(`/proc/${pid}/task`));
  const nanoseconds = threads.map((id) => Number(read(pid, `task/${id}/schedstat`).split(' ')[0]));
  const own = Math.max((user + system) / ticksPerSecond, sum(nanoseconds) / 1e9);
  return own + sum(ofEndedChildren) / ticksPerSecond;
}

function descendantsOf(ancestors: number[]) {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => ({ pid: Number(pid), parent: Number(statOf(pid)[1]) }));
  const below = (ancestor: number): number[] =>
    processes.flatMap(({ pid, parent }) => (parent === ancestor ? [pid, ...below(pid)] : []));
  return ancestors.flatMap(below);
}

/** The fields after the name of the program, which may contain spaces. */
function statOf(pid: number | string) {
  return at(read(pid, 'stat').split(') '), -1).split(' ');
}

function memoryField(pid: number, name: string) {
  return 1024 * Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(read(pid, 'status'))?.[1] ?? 0);
}

function read(pid: number | string, file: string) {
  return orElse('', () => readFileSync(`/proc/${pid}/${file}`, 'utf8'));
}

function orElse<T>(fallback: T, attempt: () => T) {
  try {
    return attempt();
  } catch {
    return fallback;
  }
}
