import { resolve } from 'node:path';
import { errorCode } from '@kiwi/kernel';
import type { Settings } from '../options.ts';
import { folderOf } from './directory.ts';

/**
 * Moves the files of a member into the folder `old-copy-<time>`, so that it joins again as a new
 * one. They pass through the folder `discarding`, so that no crash leaves a part of them in use.
 */
export async function setAside(settings: Settings): Promise<void> {
  await settings.world.files.createDirectory(folderOf(settings, 'discarding'));
  await settings.world.files.syncDirectory(resolve(settings.directory));
  await finishSettingAside(settings);
}

/** Call it before the directory is opened. */
export async function finishSettingAside(settings: Settings): Promise<void> {
  const { files, clock } = settings.world;
  const directory = resolve(settings.directory);
  const aside = folderOf(settings, 'discarding');
  const names = await files.list(directory).catch((error: unknown): string[] => {
    if (errorCode(error) === 'ENOENT') return [];
    throw error;
  });
  if (!names.includes('discarding')) return;
  for (const name of ['log', 'snapshots', 'state'] as const) {
    if (names.includes(name)) await files.rename(folderOf(settings, name), resolve(aside, name));
  }
  await files.syncDirectory(aside);
  await files.syncDirectory(directory);
  await files.rename(aside, resolve(directory, `old-copy-${Math.round(clock.wallClock())}`));
  await files.syncDirectory(directory);
}
