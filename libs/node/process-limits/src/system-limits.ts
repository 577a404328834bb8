/** The limits that Linux sets for this process. Each is Infinity where there is none. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/**
 * The lowest limit of memory among this process's control group and its parents. Node.js reads only
 * the group itself, so it misses the limit of a systemd slice or an ECS task.
 *
 * @param root the folder that has `proc` and `sys`
 */
export function controlGroupBytes(root = '/'): number {
  const limits = controlGroups('memory', root).flatMap((folder) => [
    ...['memory.max', 'memory.high', 'memory.limit_in_bytes'].map((name) => textOf(folder, name)),
    // Version 1 also tells the limit of the parents that a container cannot see.
    /^hierarchical_memory_limit (\d+)/m.exec(textOf(folder, 'memory.stat'))?.[1],
  ]);
  return Math.min(...limits.map(limitOf));
}

/** The folders of this process's control group and of its parents. */
export function controlGroups(controller: 'cpu' | 'memory', root = '/'): string[] {
  const groups = textOf(root, 'proc/self/cgroup');
  return textOf(root, 'proc/self/mountinfo')
    .split('\n')
    .flatMap((mount) => groupFolders(mount, groups, controller))
    .map((folder) => join(root, folder));
}

/** In how many periods of its CPU quota a control group has run, and in how many it was stopped. */
export function quotaPeriods(folder: string): { all: number; throttled: number } {
  const text = textOf(folder, 'cpu.stat');
  return {
    all: Number(/^nr_periods (\d+)/m.exec(text)?.[1] ?? 0),
    throttled: Number(/^nr_throttled (\d+)/m.exec(text)?.[1] ?? 0),
  };
}

/** The limit of `ulimit -d`, which counts all private memory that the process may write to. */
export function dataLimitBytes(root = '/'): number {
  return limitOf(/^Max data size +(\d+)/m.exec(textOf(root, 'proc/self/limits'))?.[1]);
}

/** The resident memory that holds files, such as Node.js itself. No limit ends a process for it. */
export function mappedFileBytes(root = '/'): number {
  return 1024 * Number(/^RssFile:\s+(\d+)/m.exec(textOf(root, 'proc/self/status'))?.[1] ?? 0);
}

/** The smallest range for compiled code that V8 gives a thread. Larger ones are multiples. */
export const codeRangeBytes = 64 * 1024 * 1024;
/** They watch apply, and tell peers that the node is busy. */
const helperThreads = 2;

/**
 * What the limit of `ulimit -d` loses to compiled code. From Node.js 24 on, it counts the whole
 * range that V8 reserves for each thread. Call it before other threads start.
 */
export function reservedCodeBytes(root = '/'): number {
  let bytes = 0;
  for (const [, start, end] of textOf(root, 'proc/self/maps').matchAll(/^(\w+)-(\w+) rwxp/gm)) {
    bytes += Number(`0x${end}`) - Number(`0x${start}`);
  }
  const ranges = Math.round(bytes / codeRangeBytes);
  return ranges === 0 ? 0 : (ranges + helperThreads) * codeRangeBytes;
}

/** The folders of the process's group and its parents below this line of `mountinfo`. */
function groupFolders(mount: string, groups: string, controller: string): string[] {
  const isVersion2 = mount.includes(' - cgroup2 ');
  const name = String.raw`\b${controller}\b`;
  if (!isVersion2 && !new RegExp(String.raw` - cgroup \S+ \S*${name}`).test(mount)) return [];
  const line = isVersion2 ? /^0::(.*)/m : new RegExp(String.raw`^\d+:[^:]*${name}[^:]*:(.*)`, 'm');
  const group = line.exec(groups)?.[1];
  if (group === undefined || group.startsWith('/..')) return [];
  const [top = '', place = ''] = mount.split(' ').slice(3, 5).map(unescaped);
  const names = posix.relative(top, group).split('/');
  // The mount shows other groups.
  if (names[0] === '..') return [];
  return [place, ...names.map((_, i) => join(place, ...names.slice(0, i + 1)))];
}

function unescaped(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8)));
}

function limitOf(text: string | undefined): number {
  return Number(text) > 0 ? Number(text) : Infinity;
}

function textOf(...path: readonly string[]): string {
  try {
    return readFileSync(join(...path), 'utf8');
  } catch {
    return '';
  }
}
