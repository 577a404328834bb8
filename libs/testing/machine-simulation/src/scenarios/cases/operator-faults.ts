import assert from 'node:assert/strict';
import { statusJson } from '@kiwi/admin-api';
import { clusterHealth, examine } from '@kiwi/admin-api/health';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { unrecorded } from '../../operator/directories.ts';
import { checkReturn, failOver } from '../../sites/failover.ts';
import { Sites } from '../../sites/sites.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { checkpoint, clientAt, expectReply, keyOf, noMemory } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const processOf = ({ processes }: Machine, shard = 0) =>
  processes.find((one) => one.shard === shard) as SimulatedProcess;

/** What `kiwi doctor` says about one process. */
function findingsOf({ server }: SimulatedProcess): string {
  assert.ok(server);
  const { adminView } = server.components;
  const status = statusJson(adminView.status(), adminView.members());
  const members = status.members.map((member) => {
    const own = member.node_id === status.node_id ? status : null;
    return { member, status: own, readiness: null, metrics: null, refusal: null };
  });
  return JSON.stringify(examine(clusterHealth({ status, members }, 0)));
}

/**
 * The main site starts without its volumes, after the standbys have missed it for a while.
 * @param lateMs if given, the standbys are down too, and start so much later
 */
async function startWithoutVolumes(stage: Stage, lateMs?: number): Promise<void> {
  const { main, standby } = await Sites.create(stage);
  const late = lateMs === undefined ? [] : standby;
  await expectReply(await clientAt(stage, processOf(main[0] as Machine)), 'SET paid yes', 'OK');
  for (const machine of main) machine.kill();
  const mounts = main.map(({ disk }) => disk.snapshot());
  for (const machine of late) machine.kill();
  await stage.scheduler.sleep(8_000);
  for (const { disk } of main) disk.wipe();
  for (const machine of main) machine.start();
  await stage.scheduler.sleep(lateMs ?? 0);
  for (const machine of late) machine.start();
  await stage.scheduler.sleep(6_000);
  for (const machine of main) {
    const indexes = machine.processes.map(({ server }) => server?.status.lastIndex ?? 0);
    assert.equal(Math.max(...indexes), 0, `${machine.name} has begun a new cluster`);
    assert.match(findingsOf(processOf(machine)), /its data directory is empty/);
  }
  for (const machine of main) machine.kill();
  for (const mount of mounts) mount();
  for (const machine of main) machine.start();
  await untilServing(stage);
  await expectReply(await clientAt(stage, processOf(main[0] as Machine)), 'GET paid', 'yes');
}

const quickElections = {
  'cluster-heartbeat-interval-ms': 50,
  'cluster-election-timeout-min-ms': 300,
  'cluster-election-timeout-max-ms': 400,
};

/** The standbys reach emptied founders before their first election. */
export const emptyFoundersMeetStandbys: Scenario = {
  settings: quickElections,
  play: (stage) => startWithoutVolumes(stage),
};

/** The founders also wait for standbys that need longer than an election. */
export const emptyFoundersAwaitStandbys: Scenario = {
  settings: quickElections,
  play: (stage) => startWithoutVolumes(stage, 2_000),
};

export const emptyShardsAwaitStandbys: Scenario = {
  ...emptyFoundersAwaitStandbys,
  shards: 2,
  machines: 1,
};

/** The first site returns when its successor has been lost too. */
export const siteReturnsAfterTwoFailovers: Scenario = {
  machines: 1,
  async play(stage) {
    const sites = await Sites.create(stage);
    for (const machine of stage.cluster.machines) machine.kill();
    const second = await failOver(stage, sites.standby, { supersede: true });
    for (const machine of second.cluster.machines) machine.kill();
    const third = await failOver(second, second.cluster.machines, { supersede: true });
    await checkReturn(third, sites.main, true);
  },
};

/** An old copy is given up when space is short. Any other folder stays, and doctor names it. */
export const oldCopyMakesRoom: Scenario = {
  shards: 2,
  settings: noMemory,
  async play(stage, { leader, follower: { machine } }) {
    const { cluster, scheduler } = stage;
    const client = await clientAt(stage, leader);
    const seen = new Set<string>();
    cluster.onLog(({ event }) => seen.add(event));
    const until = (event: string) => eventually(stage, () => (seen.has(event) ? null : event));
    const write = async () => {
      await client.demand(['SET', keyOf(0), 'x'.repeat(50_000)]);
      // A follower that trails would miss the value, and need more space than the old copy frees.
      await scheduler.sleep(500);
      for (const process of cluster.processes) await checkpoint(process);
    };
    await write();
    const rollBack = machine.disk.snapshot();
    await write();
    machine.losePower();
    rollBack();
    machine.start();
    await until('recovery_finished');
    await eventually(stage, () => unrecorded(stage, cluster.machines));
    await write();
    assert.ok(!seen.has('damaged_data_deleted'), 'an old copy is deleted although there is room');
    machine.disk.fill(20_000);
    await until('damaged_data_deleted');
    await scheduler.sleep(3_000);
    await write();

    const disk = machine.disk.attach(processOf(machine).loop);
    const kept = `${machine.configuration.dataDirectory}/shard-1/member-${machine.id}/damaged-keep`;
    await disk.createDirectory(kept);
    await disk.replaceFile(`${kept}/file`, 'x'.repeat(1_000));
    machine.disk.fill(20_000);
    await scheduler.sleep(4_000);
    const advice = new RegExp(`1000 bytes in ${kept}.*"Move the set-aside files`);
    assert.match(findingsOf(processOf(machine, 0)), advice);
  },
};
