import { expect, it } from '@jest/globals';
import { flushAfterSyncs } from './log-database.ts';
import type { RecordDatabase } from './log-database.ts';

it('flushes the drive after each synced batch, and fails the batch if the flush fails', async () => {
  const steps: string[] = [];
  let isBroken = false;
  const database: Pick<RecordDatabase, 'batch'> = {
    async batch(_, { sync }) {
      await Promise.resolve();
      steps.push(sync ? 'sync' : 'write');
    },
  };
  await flushAfterSyncs(database, async () => {
    if (isBroken) throw new Error('EIO');
    steps.push('flush');
  });
  for (const sync of [false, true]) await database.batch([], { sync });
  expect(steps).toEqual(['flush', 'write', 'sync', 'flush']);
  isBroken = true;
  await expect(database.batch([], { sync: true })).rejects.toThrow('EIO');
});
