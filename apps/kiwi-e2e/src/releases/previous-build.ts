import { execFileSync } from 'node:child_process';
import { root } from '../docs/repository-files.ts';
import { previousRelease } from './release-list.ts';

/** Returns the `main.js` of the previous release. The first call on a machine builds it. */
export function buildPreviousRelease(): string {
  const args = ['tools/check/build-revision.ts', previousRelease().commit];
  const output = execFileSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return output.trimEnd().split('\n').at(-1) as string;
}
