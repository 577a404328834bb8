import { join } from 'node:path';
import { dataFiles } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { restoreBackup } from '@kiwi/restore';
import { Cluster } from '../machines/cluster.ts';
import type { Machine } from '../machines/machine.ts';
import { randomnessOf } from '../machines/process-world.ts';
import type { Stage } from '../stage/stage.ts';
import { untilServing } from '../stage/waiting.ts';
import { EventLoop } from '../time/event-loop.ts';
import { Violation } from '../violation.ts';

/** A machine with shards lets its commands in flight time out first. */
const stopMsMax = 15_000;

interface FailoverFlags {
  /** Without it, the restore is a drill. */
  readonly supersede: boolean;
  readonly orEarlier?: boolean;
}

/**
 * Restores the directories of stopped machines, and starts the result at the address of the first.
 * Resolves with the stage of the new cluster.
 *
 * @throws KiwiError when the restore refuses
 */
export async function failOver(
  outer: Stage,
  survivors: readonly Machine[],
  { supersede, orEarlier = false }: FailoverFlags,
): Promise<Stage> {
  const stage = successorStage(outer);
  const machine = stage.cluster.machines[0] as Machine;
  machine.host = (survivors[0] as Machine).host;
  const loop = new EventLoop(stage.scheduler);
  const disk = machine.disk.attach(loop);
  const directories = [];
  for (const survivor of outer.random.shuffled(survivors)) {
    const copy = `/${survivor.name}`;
    await copyTree(survivor.disk.attach(loop), survivor.configuration.dataDirectory, disk, copy);
    directories.push(copy);
  }
  const [backup = '', ...otherDirectories] = directories;
  const { shards } = await restoreBackup({
    backup,
    otherDirectories,
    orEarlier,
    directory: machine.configuration.dataDirectory,
    takeover: supersede ? { presenceAt: async () => 'absent' } : undefined,
    onLocated: (sentences) => outer.note('operator', sentences.join(' ')),
    world: {
      disk,
      clock: machine.clock.attach(loop),
      random: randomnessOf(stage.random.fork()),
      openBackupTarget: stage.backupStore.attach(loop),
    },
  }).finally(() => loop.end());
  machine.settings['cluster-shards'] = shards;
  machine.start();
  await untilServing(stage);
  await stage.scheduler.sleep(shards > 1 ? 2_000 : 0);
  return stage;
}

/**
 * Starts the machines of a lost site again, and checks whether they stop for good.
 * @param stage that of the new cluster, which ends
 */
export async function checkReturn(stage: Stage, lost: readonly Machine[], mustStop: boolean) {
  stage.expectedAlarms.add('other_cluster');
  for (const machine of lost) {
    machine.tolerateExits((error) => (error as { code?: string }).code === 'KIWI_SUPERSEDED');
    machine.start();
  }
  const isMarked = async ({ disk, configuration }: Machine) =>
    (await disk.view.size(join(configuration.dataDirectory, dataFiles.superseded))) !== null;
  const isStopped = async (machine: Machine) =>
    (await isMarked(machine)) && machine.processes.every(({ server }) => server === null);
  const deadline = stage.scheduler.now + (mustStop ? stopMsMax : 3_000);
  for (const machine of lost) {
    while (stage.scheduler.now < deadline && !(await isStopped(machine)))
      await stage.scheduler.sleep(100);
    if (mustStop && !(await isStopped(machine)))
      throw new Violation('failover', `${machine.name} of the old site still serves`);
    if (!mustStop && (await isMarked(machine)))
      throw new Violation('failover', `a drill has stopped ${machine.name}`);
  }
  // The service manager starts them again, and nobody tells them a second time.
  for (const machine of stage.cluster.machines) machine.kill();
  await stage.scheduler.sleep(mustStop ? 1_500 : 0);
  const serving = lost.find(({ processes }) => processes.some(({ server }) => server !== null));
  if (mustStop && serving) throw new Violation('failover', `${serving.name} serves again`);
}

/** One standalone machine in the same network. The checks of the old cluster do not watch it. */
function successorStage(outer: Stage): Stage {
  const { scheduler, network, backupStore, random } = outer;
  const own = { 'cluster-enabled': false, 'cluster-shards': 1, 'preferred-leaders': '' };
  const plan = {
    ...outer.plan,
    machines: 1,
    isStandalone: true,
    shards: 1,
    ages: null,
    settings: { ...outer.plan.settings, ...own },
  };
  const note = (actor: string, text: string): void => outer.note(`new ${actor}`, text);
  const surroundings = { plan, scheduler, network, backupStore, note, serving: () => undefined };
  return { ...outer, plan, cluster: new Cluster(surroundings, random.fork()) };
}

async function copyTree(source: Disk, from: string, target: Disk, to: string): Promise<void> {
  if ((await source.status(from)).isFile)
    return target.replaceFile(to, await source.readFile(from));
  await target.createDirectory(to);
  for (const name of await source.list(from))
    await copyTree(source, join(from, name), target, join(to, name));
}
