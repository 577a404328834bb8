import { openTarget } from '@kiwi/backup';
import { realDisk } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';

/** Everything outside a restore. */
export interface RestoreWorld {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Randomness;
  readonly openBackupTarget: typeof openTarget;
}

export const realRestoreWorld: RestoreWorld = {
  disk: realDisk,
  clock: realClock,
  random: realRandomness,
  openBackupTarget: openTarget,
};
