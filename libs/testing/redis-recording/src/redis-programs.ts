import { spawnSync } from 'node:child_process';
import type { Program } from '@kiwi/test-needs';
import { followedRelease } from './releases.ts';

/** A server that Kiwi is compared with. It need not be installed. */
export interface RedisProgram {
  readonly program: Program;
  /** The release of Redis that it answers as: `7.2.4`. */
  readonly release: string;
}

export const followedRedis: RedisProgram = {
  program: 'redis-server-7.2',
  release: followedRelease,
};

export const newestRedis: RedisProgram = { program: 'redis-server-8.8', release: '8.8.0' };

export const newestValkey: RedisProgram = { program: 'valkey-server-9.1', release: '7.2.4' };

/** The newest release, the followed one, and the one that the system's packages provide. */
export function everyRedis(): readonly RedisProgram[] {
  const { stdout } = spawnSync('redis-server', ['--version'], { encoding: 'latin1' });
  const release = /v=([\d.]+)/.exec(stdout ?? '')?.[1] ?? followedRelease;
  return [newestRedis, followedRedis, { program: 'redis-server', release }];
}
