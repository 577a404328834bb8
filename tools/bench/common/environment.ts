import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { cpus, release, totalmem } from 'node:os';
import { delimiter } from 'node:path';

/** The first line that a program prints, or null when it is not installed. */
export function versionOf(program: string, args = ['--version']) {
  try {
    const output = execFileSync(program, args, {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return output.trim().split('\n')[0] ?? '';
  } catch {
    return null;
  }
}

/** The version of a program that reports it as redis-server does. */
export function redisVersionOf(program: string) {
  return /v=([\d.]+)/.exec(versionOf(program) ?? '')?.[1];
}

/** The program and version of the newest `redis-server` or `redis-server-X.Y` on the PATH. */
export function newestRedis() {
  const names = (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((directory) => (existsSync(directory) ? readdirSync(directory) : []))
    .filter((name) => /^redis-server(-[\d.]+)?$/.test(name));
  const [newest] = [...new Set(names)]
    .flatMap((program) => {
      const version = redisVersionOf(program);
      return version === undefined ? [] : [{ program, version }];
    })
    .sort((a, b) => b.version.localeCompare(a.version, 'en', { numeric: true }));
  if (newest === undefined) throw new Error('There is no redis-server on the PATH.');
  return newest;
}

export function kvrocksVersion() {
  const version = /version:? ([\d.]+)/i.exec(versionOf('kvrocks') ?? '')?.[1];
  if (version === undefined) throw new Error('There is no kvrocks on the PATH.');
  return version;
}

/** Describes the machine and the versions used for the figures. */
export function describeEnvironment() {
  return {
    date: new Date().toISOString(),
    commit: versionOf('git', ['rev-parse', 'HEAD']),
    uncommittedChanges: versionOf('git', ['status', '--porcelain']) !== '',
    node: process.version,
    redisBenchmark: versionOf('redis-benchmark'),
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: cpus().length,
    memoryBytes: totalmem(),
    kernel: release(),
  };
}

export type Environment = ReturnType<typeof describeEnvironment>;

/** The path of a benchmark's results, without an extension. */
export function resultsPath(name: string, { date }: Environment) {
  return `bench-results/${name}-${date.slice(0, 19).replaceAll(':', '-')}`;
}
