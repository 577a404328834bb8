import assert from 'node:assert/strict';
import { Cluster } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import { Sites } from '../../sites/sites.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { clientAt, expectReply } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Starts snapshots of the machines on other hosts. The checks of the cluster do not watch them. */
export function startClones(stage: Stage, originals: readonly Machine[]): readonly Machine[] {
  const { plan, scheduler, network, backupStore, random } = stage;
  const note = (actor: string, text: string): void => stage.note(`clone ${actor}`, text);
  const surroundings = { plan, scheduler, network, backupStore, note, serving: () => undefined };
  const { machines } = new Cluster(surroundings, random.fork());
  for (const clone of machines) clone.host = `10.0.0.${100 + clone.id}`;
  const members = machines.map(({ id, address }) => `${id}:${address}`).join();
  for (const [i, clone] of machines.entries()) {
    clone.settings['cluster-members'] = members;
    clone.disk.copyFrom((originals[i] as Machine).disk);
    clone.start();
  }
  return machines;
}

/** The terms of all members, and the addresses at which they know the machines with shards. */
function viewsOf({ cluster }: Stage): string[] {
  const members = cluster.processes.flatMap(({ server }) => server?.components ?? []);
  const views = members.map(({ raft, shard }) => {
    const hosts = shard?.map.machines.map(({ host }) => host) ?? [];
    return `member ${raft.status.id} of shard ${shard?.index}, term ${raft.term}, ${hosts.join()}`;
  });
  return views.sort();
}

/** Clones of the voters run with the same secret, also while a standby restarts. */
export const clonesDisturbNobody: Scenario = {
  async play(stage, { leader }) {
    const { cluster, scheduler } = stage;
    const sites = await Sites.create(stage);
    const standby = sites.standby[0] as Machine;
    const client = await clientAt(stage, leader);
    await scheduler.sleep(1_000);
    const before = viewsOf(stage);
    startClones(stage, sites.main);
    await scheduler.sleep(6_000);
    standby.kill();
    standby.start();
    await scheduler.sleep(4_000);
    assert.deepEqual(viewsOf(stage), before, 'the clones have changed terms or addresses');
    await expectReply(client, 'SET paid yes', 'OK');
    for (const process of cluster.processes.filter(({ server }) => server !== null))
      await expectReply(await clientAt(stage, process), 'GET paid', 'yes');
  },
};

export const clonedShardsDisturbNobody: Scenario = { ...clonesDisturbNobody, shards: 2 };

/** A machine that has lost power leaves its connections open. It is no clone at its new address. */
export const movedMachineIsNoClone: Scenario = {
  shards: 2,
  async play(stage, { leader, follower: { machine } }) {
    const former = machine.address;
    machine.losePower();
    machine.host = '10.0.0.100';
    const members = String(machine.settings['cluster-members']);
    machine.settings['cluster-members'] = members.replace(former, machine.address);
    machine.start();
    await eventually(stage, () => {
      const known = stage.cluster.leaderOf(1)?.server?.components.raft.membership.members;
      const isRecorded = known?.some(({ address }) => address.startsWith(machine.host));
      if (isRecorded !== true) return 'the new address is not recorded';
      const isMapped = leader.server?.components.shard?.map.machines.some(
        ({ host }) => host === machine.host,
      );
      return isMapped === true ? null : 'the map has the former address';
    });
    await untilServing(stage);
    await expectReply(await clientAt(stage, leader), 'SET key v', 'OK');
    await expectReply(await clientAt(stage, leader, { address: machine.address }), 'GET key', 'v');
  },
};
