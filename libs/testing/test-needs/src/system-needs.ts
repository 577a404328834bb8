import { spawnSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { needsThat } from './needs.ts';
import type { Skippable } from './needs.ts';

/** What Debian always has, but macOS or Alpine Linux lacks. */
const features = {
  bash: () => spawnSync('bash', ['--version']).status === 0,
  'the address 127.0.0.2': () =>
    process.platform === 'linux' ||
    Object.values(networkInterfaces())
      .flat()
      .some((end) => end?.address === '127.0.0.2'),
};

/** Works like `needs`, for a part of the operating system. */
export function needsSystem<T extends Skippable>(
  define: T,
  feature: keyof typeof features,
): T['skip'] {
  return needsThat(define, features[feature](), feature);
}
