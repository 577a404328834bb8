import type { Guest } from '../machine/guest.ts';
import { sourceOf } from './releases.ts';

/** Builds `kiwi:present` and `kiwi:previous`, each from its own Containerfile. */
export async function buildImages(guest: Guest): Promise<void> {
  const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  await guest.run(`docker import --change 'ENV PATH=${path}' /inputs/base.tar node:26-slim`);
  const build = 'docker build --file deploy/container/Containerfile --progress plain';
  await guest.run(`cd ${sourceOf('present')} && ${build} --tag kiwi:present .`, 3600);
  // The host has compiled the previous release, so its build stage is replaced.
  await guest.run(`cd ${sourceOf('previous')}
    ${build} --build-context build=.. --tag kiwi:previous .`);
}
