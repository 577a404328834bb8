import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { release as version } from '@kiwi/kernel';
import { previousRelease as previousNumber } from '@kiwi/rpc';

export interface Release {
  /** The version without a last `.0`, as the manual names it. */
  readonly number: string;
  /** Null until the release is tagged, because a commit cannot name itself. */
  readonly commit: string | null;
}

const records = fileURLToPath(new URL('../../releases', import.meta.url));
const listFile = join(records, 'releases.json');

/** All releases that have a record, oldest first. */
export const releases = JSON.parse(readFileSync(listFile, 'utf8')) as readonly Release[];

export const presentNumber = version.replace(/\.0$/, '');

/** The folder with the surface of a release, and with the data that it wrote. */
export const recordOf = (number: string): string => join(records, number);

/** The release that this code can upgrade from and roll back to. */
export function previousRelease(): { readonly number: string; readonly commit: string } {
  const commit = releases.find(({ number }) => number === previousNumber)?.commit;
  if (!commit) throw new Error(`Release ${previousNumber} has no commit in ${listFile}.`);
  return { number: previousNumber, commit };
}

export function listPresentRelease(): void {
  const earlier = releases.filter(({ number }) => number !== presentNumber);
  const all = [...earlier, { number: presentNumber, commit: null }];
  writeFileSync(listFile, `${JSON.stringify(all, null, 2)}\n`);
}
