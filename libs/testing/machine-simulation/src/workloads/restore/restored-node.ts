import { KiwiError } from '@kiwi/kernel';
import { restoreBackup } from '@kiwi/restore';
import type { RestoreOptions, RestoreResult } from '@kiwi/restore';
import { keyFileOf, keys, withKeyFile } from '../../backup/key-files.ts';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { Cluster } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import { randomnessOf } from '../../machines/process-world.ts';
import { SimulatedNetwork } from '../../network/simulated-network.ts';
import type { Stage } from '../../stage/stage.ts';
import { untilServing } from '../../stage/waiting.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { Violation } from '../../violation.ts';
import { readRestoredLists } from './journal.ts';
import type { Lists } from './journal.ts';

export type Wish = Pick<RestoreOptions, 'point' | 'orEarlier'>;

/** Reads the lists of a restored machine. By default, it sometimes has another number of shards. */
export async function restoreAndRead(
  outer: Stage,
  store: SimulatedBackupStore,
  wish: Wish,
  shards = outer.random.pick([outer.plan.shards, 1, 1, 1, 1, 2]),
): Promise<{ result: RestoreResult; lists: Lists }> {
  const [result, lists] = await withRestored(outer, store, wish, shards, (client) =>
    readRestoredLists(client, outer.plan),
  );
  return { result, lists };
}

/**
 * Restores a backup onto the empty disk of a new machine, cuts its power, starts it, and runs the
 * action with a client of it.
 *
 * @throws KiwiError when the restore refuses
 */
export async function withRestored<T>(
  outer: Stage,
  store: SimulatedBackupStore,
  wish: Wish,
  shards: number,
  action: (client: SimulatedClient) => Promise<T>,
): Promise<[RestoreResult, T]> {
  const stage = stageOfOneMachine(outer, shards);
  const machine = stage.cluster.machines[0] as Machine;
  const loop = new EventLoop(stage.scheduler);
  const result = await restoreBackup({
    ...wish,
    backup: outer.plan.backupTarget,
    store: { keyFile: keyFileOf(outer.plan.settings) },
    directory: machine.configuration.dataDirectory,
    shards: stage.plan.shards,
    world: {
      disk: withKeyFile(machine.disk.attach(loop), () => keys.rotated),
      clock: machine.clock.attach(loop),
      random: randomnessOf(stage.random.fork()),
      openBackupTarget: store.attach(loop),
    },
  })
    .catch((error: unknown) => {
      if (error instanceof KiwiError) checkDigests((error.details['defects'] ?? []) as string[]);
      throw error;
    })
    .finally(() => loop.end());
  checkDigests(result.defects);
  if (result.matchingDigests > 0) outer.reached('a restore matches a digest');
  machine.losePower();
  // `kiwi restore` prints this setting in the command that starts the machine.
  machine.settings['cluster-pinned-databases'] = result.pinnedDatabases.join();
  machine.start();
  await untilServing(stage);
  const found = await withClient(stage, 'restored-reader', {}, action);
  machine.kill();
  return [result, found];
}

function checkDigests(defects: readonly string[]): void {
  const difference = defects.find((defect) => defect.includes('digest'));
  if (difference !== undefined) throw new Violation('restore', difference);
}

/** The machine has a network of its own, so it never meets the cluster. */
function stageOfOneMachine(outer: Stage, shards: number): Stage {
  const { scheduler, backupStore, random } = outer;
  const own = { 'cluster-enabled': false, 'cluster-shards': shards, 'backup-target': '' };
  const plan = {
    ...outer.plan,
    machines: 1,
    isStandalone: true,
    shards,
    hasForwarder: false,
    backupTarget: '',
    settings: { ...outer.plan.settings, ...own },
  };
  const network = new SimulatedNetwork(scheduler, random.fork());
  const note = (actor: string, text: string): void => outer.note(`restored ${actor}`, text);
  const surroundings = { plan, scheduler, network, backupStore, note, serving: () => undefined };
  return { ...outer, plan, network, cluster: new Cluster(surroundings, random.fork()) };
}
