import type { Turn } from '../../clients/client-group.ts';
import { longPause } from '../../faults/processes/pauses.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload, perform } from './data-workload.ts';
import { growingLists } from './growing-lists.ts';

/** It outlasts the time after which a process gives up on another one of its machine. */
const patienceMs = 60_000;

/**
 * Two writers at every port, which wait until Kiwi gives up on a write and then go on. The write
 * that was given up must not follow the later ones.
 */
export const patientWriters: Workload = {
  ...dataWorkload({
    ...growingLists,
    name: 'patient-writers',
    usesPerKey: 30,
    clients: 0,

    turn({ stage, keys, unique, group }) {
      const write: Turn = async (client) => {
        const history = keys.pick();
        const push = () =>
          perform(client, [{ history, command: ['RPUSH', history.key, unique()] }]);
        const [call] = await push();
        // Only a write to the same key shows the order.
        if (call?.outcome.kind === 'unknown') await push();
      };
      // A writer that has just reconnected has no guest yet, so it cannot lose a write there.
      const { addresses } = stage.cluster;
      for (const address of [...addresses, ...addresses]) group.add(write, { address, patienceMs });
      return write;
    },

    async probe(client, key) {
      await client.demand(['RPUSH', key, 'a']);
    },
  }),
  suits: (plan) => longPause.suits?.(plan) === true,
  weight: 8,
};
