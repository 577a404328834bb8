import { SimulatedClient, withClient } from '../../clients/simulated-client.ts';
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';
import { drawMinority } from '../processes/victims.ts';

const key = 'abandoned-upload';
const valueBytes = 1_200_000;
/** Beside these, the first part of the upload is the smaller share of its checkpoint file. */
const fillers = [`{${key}}1`, `{${key}}2`];
const fillerBytes = 800_000;
/** The parts then arrive so slowly that the sender can die between two of them. */
const bytesPerMs = 2_000;
const beginsWithinMs = 2_000;

/**
 * A machine dies while it uploads a large command, so the others keep the first parts until it
 * returns. Meanwhile they make checkpoints, in which the neighbours of those pages die.
 */
export const abandonedUpload: Fault = {
  name: 'abandoned-upload',
  suits: ({ machines, replicas }) => machines >= 3 && replicas >= 3,
  async inflict(stage) {
    const [machine] = drawMinority(stage);
    if (machine === undefined) return;
    await reserving([machine], async () => {
      if (await abandonUpload(stage, machine))
        await outliveCheckpoints(stage, stage.random.integer(1, 3));
      machine.start();
    });
  },
};

/** Kills the machine during an upload. Returns whether other members have a part of it. */
export async function abandonUpload(stage: Stage, machine: Machine): Promise<boolean> {
  const { cluster, network, scheduler } = stage;
  const hosts = cluster.machines.map(({ host }) => host);
  const affects = (from: string, to: string) => from === machine.host && hosts.includes(to);
  const heal = network.links.impair({ affects, bytesPerMs });
  const client = new SimulatedClient(stage, key, { address: machine.address });
  // It never sets the key, so a command that gets through leaves nothing behind.
  void client.send(['SET', key, 'u'.repeat(valueBytes), 'XX']);
  const hasBegun = () =>
    cluster.processes.some(
      (one) =>
        one.machine !== machine &&
        one.server?.components.coordinator.stateMachine.uploads.totalBytes,
    );
  for (const end = scheduler.now + beginsWithinMs; scheduler.now < end && !hasBegun();) {
    await scheduler.sleep(5);
  }
  // The kernel of a killed process would still deliver the rest.
  for (const end of network.openEnds) {
    if (affects(end.remote.host, end.local.host)) end.fail('ECONNRESET');
  }
  machine.kill();
  heal();
  client.close();
  if (hasBegun()) stage.reached('an abandoned upload');
  return hasBegun();
}

/** Makes all members write a checkpoint with large values, and then so many without them. */
export async function outliveCheckpoints(stage: Stage, count: number): Promise<void> {
  const address = stage.cluster.machines.find(({ isUp }) => isUp)?.address;
  if (address === undefined) return;
  await withClient(stage, key, { address, patienceMs: 3_000 }, async (client) => {
    // Other faults may keep DEL from running.
    for (const filler of fillers)
      await client.send(['SET', filler, 'f'.repeat(fillerBytes), 'PX', '5000']);
    for (let i = 0; i <= count; i++) {
      for (const { loop, server } of stage.cluster.processes) {
        const raft = server?.components.raft;
        loop.after(0, () => void raft?.snapshot({ evenIfCurrent: true }).catch(() => undefined));
      }
      await stage.scheduler.sleep(500);
      await client.send(['DEL', ...fillers]);
    }
  });
}
