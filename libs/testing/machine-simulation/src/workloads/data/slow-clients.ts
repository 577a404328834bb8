import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { longPause } from '../../faults/processes/crashes-and-pauses.ts';
import type { Workload } from '../workload.ts';
import { dataWorkload, perform } from './data-workload.ts';
import type { Shared } from './data-workload.ts';
import { growingLists } from './lists.ts';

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
      // A writer that has just reconnected has no proxy yet, so it cannot lose a write there.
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
