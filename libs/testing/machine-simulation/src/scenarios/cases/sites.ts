import assert from 'node:assert/strict';
import { standbysOf } from '@kiwi/sharding';
import { withClient } from '../../clients/simulated-client.ts';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { Resharder } from '../../operator/resharding.ts';
import { ConfirmedWrites } from '../../sites/confirmed-writes.ts';
import { checkReturn, failOver } from '../../sites/failover.ts';
import { Sites } from '../../sites/sites.ts';
import type { Stage } from '../../stage/stage.ts';
import { nextStep } from '../../stage/waiting.ts';
import { clientAt, expectReply, isolate } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const processOf = ({ processes }: Machine, shard = 0) =>
  processes.find((one) => one.shard === shard) as SimulatedProcess;

/** Standbys join, one of them is rebuilt, and no client of the main site is sent to them. */
export const standbysStayLearners: Scenario = {
  async play(stage, { leader }) {
    const sites = await Sites.create(stage);
    await leader.server?.components.control.execute({ type: 'rebuildMember', nodeId: 4 });
    await stage.scheduler.sleep(2_000);
    await sites.checkListings();
  },
};

/** Each shard gets its standbys, and a switchover and its reverse change the roles. */
export const shardsSwitchOver: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage) {
    const sites = await Sites.create(stage);
    await sites.switchOver();
    await sites.switchOver();
    await sites.checkListings();
  },
};

/** A switchover does not begin while a new voter is cut off, because writes would stop. */
export const switchoverWaitsForStandby: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const sites = await Sites.create(stage);
    sites.cutLink();
    await stage.scheduler.sleep(3_000);
    assert.match((await sites.askToSwitch()) ?? '', /member 2 does not answer/);
    await expectReply(await clientAt(stage, leader), 'SET a 1', 'OK');
  },
};

/** WAIT counts neither the entry before a pipelined write, nor three nodes of one site. */
export const waitNeedsBothSites: Scenario = {
  async play(stage, { leader }) {
    const sites = await Sites.create(stage);
    const writes = new ConfirmedWrites(stage, 3);
    const atStandby = await clientAt(stage, processOf(sites.standby[0] as Machine));
    const atLeader = await clientAt(stage, leader);
    const startMs = stage.scheduler.now;
    assert.ok(await writes.write(atLeader), 'WAIT does not confirm a write');
    assert.ok(stage.scheduler.now - startMs > 30, 'WAIT is faster than the link between the sites');
    for (const { disk } of sites.standby) disk.stall(5_000);
    assert.ok(!(await writes.write(atLeader)), 'WAIT confirms a write that no standby has');
    assert.ok(!(await writes.write(atStandby)), 'WAIT confirms a write that one site has');
  },
};

/** The only standby that has a confirmed write decides, and the old site stops when it returns. */
export const failoverTakesNewestCopy: Scenario = {
  async play(stage, { leader }) {
    const sites = await Sites.create(stage);
    for (const machine of sites.standby.slice(1)) isolate(stage, { machine });
    const writes = new ConfirmedWrites(stage, 3);
    assert.ok(await writes.write(await clientAt(stage, leader)), 'WAIT does not confirm a write');
    for (const machine of stage.cluster.machines) machine.losePower();
    const next = await failOver(stage, sites.standby, { supersede: true });
    await withClient(next, 'successor', {}, (client) => writes.check(client));
    await checkReturn(next, sites.main, true);
  },
};

/** Neither a drill nor a successor with another secret stops the main site. */
export const otherClustersStopNothing: Scenario = {
  machines: 1,
  async play(stage) {
    const sites = await Sites.create(stage);
    for (const machine of stage.cluster.machines) machine.kill();
    const drill = await failOver(stage, sites.standby, { supersede: false });
    await checkReturn(drill, sites.main, false);
    const settings = { ...stage.plan.settings, 'cluster-secret': 'secret-of-somebody-else' };
    const stranger = await failOver(
      { ...stage, plan: { ...stage.plan, settings } },
      sites.standby,
      {
        supersede: true,
      },
    );
    await checkReturn(stranger, sites.main, false);
  },
};

async function beginResharding(stage: Stage): Promise<Sites> {
  const sites = await Sites.create(stage);
  const resharder = new Resharder(stage);
  await resharder.setProcesses(2);
  await sites.settle();
  await resharder.start(2);
  return sites;
}

/** A cluster with standbys gets shards, and the new one has its standby before the first slot. */
export const newShardHasStandby: Scenario = {
  machines: 1,
  async play(stage) {
    await beginResharding(stage);
    await nextStep(stage, 'FREEZE', 60_000);
    const map = stage.cluster.leaderOf(0)?.server?.components.shard?.map;
    assert.deepEqual(
      map?.shards.map((record) => standbysOf(map, record)),
      [[2], [2]],
    );
  },
};

/** The standby of the source stops before a move, and that of the target has later writes. */
export const failoverDuringMove: Scenario = {
  machines: 1,
  async play(stage) {
    const sites = await beginResharding(stage);
    processOf(sites.standby[0] as Machine).loop.pause();
    await new Resharder(stage).untilMoved();
    await stage.scheduler.sleep(500);
    for (const machine of stage.cluster.machines) machine.losePower();
    await assert.rejects(failOver(stage, sites.standby, { supersede: true }), /restore the backup/);
  },
};
