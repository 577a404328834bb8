import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload, perform } from './data-workload.ts';
import type { Shared } from './data-workload.ts';
import { growingLists } from './growing-lists.ts';

/** Together, the replies exceed what the node of the client and the network hold for it. */
const replyBytes = 256 * 1024;
const repliesPerBacklog = 32;
/** Each backlog costs real time on every member. */
const backlogsMax = 3;

/**
 * Clients that send writes with large replies, and read them only much later. Such replies stay in
 * their shard, where a fault can destroy them. Other clients come and go meanwhile.
 */
export const lateReaders: Workload = {
  ...dataWorkload({
    ...growingLists,
    name: 'late-readers',
    usesPerKey: 30,
    clients: backlogsMax + 2,

    turn(shared) {
      const { random, keys, unique } = shared;
      let backlogsLeft = random.integer(1, backlogsMax);
      return async (client) => {
        if (random.chance(0.5) && backlogsLeft-- > 0) return readLate(client, shared);
        const history = keys.pick();
        await perform(client, [{ history, command: ['RPUSH', history.key, unique()] }]);
        client.close();
      };
    },

    async probe(client, key) {
      await client.demand(['RPUSH', key, 'a']);
    },
  }),
  suits: ({ quietMs }) => quietMs > 0,
  isMandatory: true,
};

async function readLate(client: SimulatedClient, shared: Shared): Promise<void> {
  const { stage, random, keys, unique, group } = shared;
  const history = keys.pick();
  const { key } = history;
  const padding = `{${key}}padding`;
  await client.send(['SETRANGE', padding, String(replyBytes), '.']);
  const { connection } = client;
  if (connection === null) return;
  stage.reached('a backlog of replies');
  connection.stopReading();
  const backlog = Array.from({ length: repliesPerBacklog }, async () => {
    const command = ['RPUSH', key, unique()];
    const exec = await client.transaction([command, ['GET', padding]]);
    history.calls.push({ ...exec, command, outcome: outcomeOfPush(exec) });
  });
  for (let left = random.integer(0, 5); left > 0; left--) await group.nextStir();
  await group.sleep(stage.drawDuration());
  connection.resumeReading();
  await Promise.all(backlog);
  await client.send(['DEL', padding]);
}

function outcomeOfPush(exec: Call): Call['outcome'] {
  const replies = replyOf(exec);
  return Array.isArray(replies) ? { kind: 'reply', value: replies[0] as number } : exec.outcome;
}
