import assert from 'node:assert/strict';
import { LogFeatures } from '@kiwi/coordinator';
import type { Machine } from '../../machines/machine.ts';
import { AdminClient } from '../../operator/admin-client.ts';
import { unrecorded } from '../../operator/directories.ts';
import { Operator } from '../../operator/operator.ts';
import { Resharder } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import type { Scenario } from '../run-scenario.ts';

const manual = { 'cluster-finalize-upgrades': 'manual' };

let endFounding = (): void => undefined;

/** The simulator runs one release. Founders without its features stand for the previous one. */
function foundAsPreviousRelease(): void {
  endFounding();
  const { prototype } = LogFeatures;
  const original = Object.getOwnPropertyDescriptors(prototype).isSupportedByFounders;
  prototype.isSupportedByFounders = () => false;
  endFounding = () => void Object.defineProperty(prototype, 'isSupportedByFounders', original);
}

/** Whether each member has anything in its log that the previous release cannot read. */
const switches = ({ cluster }: Stage) =>
  cluster.processes.flatMap(({ server }) =>
    server?.status.lastIndex ? server.components.coordinator.logFeatures.isFinalized : [],
  );

async function expectHeld(stage: Stage): Promise<void> {
  await untilServing(stage);
  await stage.scheduler.sleep(3_000);
  assert(!switches(stage).includes(true), 'the upgrade is final, although it is held');
}

async function expectFinal(stage: Stage): Promise<void> {
  await eventually(stage, () => (switches(stage).includes(false) ? 'a shard still holds' : null));
  await eventually(stage, () => unrecorded(stage, stage.cluster.machines));
}

const finalize = (stage: Stage, { address }: Machine) =>
  new AdminClient(stage).request(address, 'POST', '/cluster/upgrade/finalize', {});

/** A new cluster has no release to go back to. */
export const newClusterIsNotHeld: Scenario = {
  shards: 2,
  settings: manual,
  play: expectFinal,
};

/** One machine with the setting holds the cluster, through failovers and beside new members. */
export const oneMachineHolds: Scenario = {
  settings: manual,
  beforeStart: foundAsPreviousRelease,
  async play(stage, { leader, follower, third }) {
    endFounding();
    for (const { machine } of [leader, follower]) {
      await machine.stop();
      machine.settings['cluster-finalize-upgrades'] = 'auto';
      machine.start();
      await expectHeld(stage);
    }
    const operator = new Operator(stage);
    for (const { machine } of [leader, third]) {
      await operator.transfer(0, machine);
      await expectHeld(stage);
    }
    await operator.add();
    await expectHeld(stage);
    follower.machine.kill();
    assert.equal((await finalize(stage, leader.machine)).kind, 'refused');
    follower.machine.start();
    await expectHeld(stage);
    assert.equal((await finalize(stage, leader.machine)).kind, 'done');
    await expectFinal(stage);
  },
};

/** A new shard begins at the level of the others. */
export const newShardIsHeld: Scenario = {
  shards: 2,
  settings: manual,
  beforeStart: foundAsPreviousRelease,
  async play(stage, { leader }) {
    endFounding();
    const resharder = new Resharder(stage);
    await resharder.setProcesses(3);
    await resharder.start(3);
    await resharder.untilMoved();
    await expectHeld(stage);
    assert.equal((await finalize(stage, leader.machine)).kind, 'done');
    await expectFinal(stage);
  },
};

/** The power fails when only shard 0 has finalized. The others follow without a second request. */
export const finalizingIsInterrupted: Scenario = {
  shards: 2,
  settings: manual,
  beforeStart: foundAsPreviousRelease,
  async play(stage, { leader }) {
    endFounding();
    await expectHeld(stage);
    const { coordinator } = leader.server?.components ?? assert.fail();
    coordinator.finalizeUpgrade();
    await eventually(stage, () => (coordinator.logFeatures.isFinalized ? null : 'it holds'));
    for (const machine of stage.cluster.machines) machine.losePower();
    for (const machine of stage.cluster.machines) machine.start();
    await untilServing(stage);
    await expectFinal(stage);
  },
};
