import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import type { Figures } from './recorder.ts';

interface BenchmarkLoad {
  port: number;
  command: string | string[];
  depth: number;
  requests: number;
  clients: number;
  valueBytes: number;
  keys: number;
}

/**
 * Runs redis-benchmark once, with one of its tests by name or with a command given as a list of
 * arguments, in which it replaces `__rand_int__`. Resolves with the figures that a `Recorder`
 * has. Rejects when a request failed, because figures of failed requests are meaningless.
 *
 * @param flags further options
 */
export async function runBenchmark(load: BenchmarkLoad, flags: string[] = []): Promise<Figures> {
  const { port, command, depth, requests, clients, valueBytes, keys } = load;
  const output = await outputOf('redis-benchmark', [
    '-h',
    '127.0.0.1',
    '-p',
    port,
    '-n',
    requests,
    '-c',
    clients,
    '-P',
    depth,
    '-d',
    valueBytes,
    '-r',
    keys,
    ...flags,
    ...(Array.isArray(command) ? command : ['-t', command]),
  ]);
  return { count: requests, ...parseFigures(output) };
}

/** The running benchmarks, which must be ended when the tool is interrupted. */
const running = new Set<ChildProcess>();

export function stopBenchmark() {
  for (const child of running) child.kill('SIGKILL');
}

async function outputOf(program: string, args: (string | number)[]) {
  // In its own process group, so that on Ctrl-C, stopBenchmark ends it in the right order.
  const child = spawn(program, args.map(String), {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  running.add(child);
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (chunk) => (stdout += chunk));
  child.stderr.on('data', (chunk) => (stderr += chunk));
  const code = await new Promise((resolve, reject) => {
    child.once('error', (error) => reject(new Error(`${program} does not run: ${error.message}`)));
    child.once('close', (exitCode, signal) => resolve(exitCode ?? signal));
  });
  running.delete(child);
  if (code === 0 && !/^Error/m.test(stdout + stderr)) return stdout;
  throw new Error(`${program} ${args.join(' ')} failed (${code}):\n${stderr}`.trimEnd());
}

/** Reads the report of redis-benchmark 6.2 or newer. */
function parseFigures(output: string) {
  const numbersOf = (pattern: RegExp) =>
    [...output.matchAll(pattern)].map((one) => one.slice(1).map(Number));
  const [[rate = 0] = []] = numbersOf(/throughput summary: ([\d.]+)/g);
  if (!(rate > 0)) throw new Error(`redis-benchmark printed no figures:\n${output}`);
  const [[p50Ms = NaN, p99Ms = NaN] = []] = numbersOf(/p99 +max\s+\S+ +\S+ +(\S+) +\S+ +(\S+)/g);
  const [, p999Ms = NaN] =
    numbersOf(/([\d.]+)% <= ([\d.]+)/g).find(([share = 0]) => share >= 99.9) ?? [];
  // The first line of progress comes at once, and covers no time.
  const samples = numbersOf(/rps=(\S+)/g)
    .flat()
    .slice(1);
  return { rate, p50Ms, p99Ms, p999Ms, samples };
}
