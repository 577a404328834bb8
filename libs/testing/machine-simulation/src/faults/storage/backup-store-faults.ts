import { inspect } from 'node:util';
import type { StoreTrouble } from '../../backup/simulated-backup-store.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';

/** Requests overtake each other, so those of a former leader may arrive after its successor's. */
export const slowBackupStore = storeFault('slow-backup-store', (stage) => ({
  delayMs: Math.min(stage.drawDuration(), 20_000),
}));

export const failingBackupStore = storeFault('failing-backup-store', ({ random }) =>
  random.pick<Partial<StoreTrouble>>([
    { refusals: 1 },
    { refusals: 0.1, lostReplies: 0.1 },
    { lostReplies: 0.3 },
    { unlisted: /[0-4]\.(?:json|gz)$/ },
    { listingDelayMs: 3_000 },
    { listedMax: 0 },
  ]),
);

function storeFault(name: string, draw: (stage: Stage) => Partial<StoreTrouble>): Fault {
  return {
    name,
    suits: ({ backupTarget }) => backupTarget !== '',
    async inflict(stage) {
      const trouble = draw(stage);
      stage.note('store', `misbehaves: ${inspect(trouble)}`);
      const end = stage.backupStore.disturb(trouble);
      await stage.scheduler.sleep(stage.drawDuration());
      stage.note('store', 'works again');
      end();
    },
  };
}
