import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { root } from '../../docs/repository-files.ts';
import { onHost } from './host-programs.ts';

const scripts = join(root, 'apps/kiwi-e2e/virtual-machine');
const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'kiwi-guest');

/** Returns the folder that `build-guest.sh` has written. It is built again if a script changes. */
export function buildSystem(): string {
  const hash = createHash('sha256').update(process.version);
  for (const file of ['build-guest.sh', 'agent.sh']) hash.update(readFileSync(join(scripts, file)));
  const folder = join(cache, hash.digest('hex').slice(0, 12));
  if (existsSync(join(folder, 'disk'))) return folder;
  if (process.getuid?.() !== 0) throw new Error('Only root can build the guest with debootstrap.');
  console.log(`Building the guest in ${folder}.`);
  onHost(join(scripts, 'build-guest.sh'), [folder, process.execPath]);
  return folder;
}
