import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/**
 * The CPU time that the main thread of another process has used, or null if the system does
 * not tell. The text only serves to be compared: it changes while that thread works. Outside Linux,
 * all threads count.
 */
export function processorTimeOf(pid: number): string | null {
  try {
    if (process.platform !== 'linux') {
      return execFileSync('ps', ['-o', 'time=', '-p', String(pid)], { timeout: 500 }).toString();
    }
    const stat = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'latin1');
    // The second field is the name, which may contain spaces. The times are the fields 14 and 15.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields.slice(11, 13).join();
  } catch {
    return null;
  }
}
