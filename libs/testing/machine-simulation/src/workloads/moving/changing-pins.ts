import type { KeyHistory } from '../../checks/key-histories.ts';
import { listModel } from '../../checks/models.ts';
import { replyOf } from '../../clients/call.ts';
import type { Turn } from '../../clients/client-group.ts';
import { AdminClient } from '../../operator/admin-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import { dataWorkload, perform } from '../data/data-workload.ts';
import { growingLists } from '../data/lists.ts';
import type { Workload } from '../workload.ts';

const database = 2;

/**
 * An operator pins and unpins a database, while clients push to it and empty it again. A change
 * that overlooks a key would hide it.
 */
export const changingPins: Workload = {
  ...dataWorkload({
    name: 'changing-pins',
    model: listModel,
    usesPerKey: 15,
    clients: 2,
    clientOptions: { database },
    readAll: growingLists.readAll,

    turn({ stage, random, keys, group, unique }) {
      const admin = new AdminClient(stage);
      let isPinned = false;
      const change: Turn = async (client) => {
        const address = (await client.connect()).address;
        const verb = isPinned ? 'unpin' : 'pin';
        const { kind } = await admin.request(address, 'POST', `/cluster/${verb}`, { database });
        stage.reached(`a request to ${verb} is ${kind}`);
        if (kind === 'done') isPinned = !isPinned;
      };
      group.add(change, { slowness: 3 });

      const filled = new Set<KeyHistory>();
      return async (client) => {
        const history = keys.pick();
        await perform(client, [{ history, command: ['RPUSH', history.key, unique()] }]);
        filled.add(history);
        await stage.scheduler.sleep(random.exponential(5));
        for (const one of [...filled]) {
          const pop = { history: one, command: ['LPOP', one.key] };
          const [, last] = await perform(client, [pop, pop]);
          if (last !== undefined && replyOf(last) === null) filled.delete(one);
        }
      };
    },

    async probe(client, key) {
      await client.demand(['SELECT', String(database)]);
      await client.demand(['DEL', key]);
    },
  }),
  weight: 3,
  suits: mayHaveShards,
};
