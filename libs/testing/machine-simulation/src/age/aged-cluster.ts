import { join } from 'node:path';
import {
  dataFiles,
  memberDirectory,
  readMachineFile,
  writeMachineFile,
} from '@kiwi/data-directory';
import { silentLogger } from '@kiwi/kernel';
import type { KiwiServer, NodeComponents } from '@kiwi/kiwi-server/processes';
import { allShards } from '@kiwi/sharding';
import type { ProcessDisk } from '../disk/process-disk.ts';
import type { Machine } from '../machines/machine.ts';
import type { Ages } from '../plan/ages.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';
import { EventLoop } from '../time/event-loop.ts';
import { ageDirectory } from './aged-directory.ts';
import { agedMeta } from './aged-state.ts';
import type { AgedGroup } from './aged-state.ts';

interface Member {
  readonly machine: Machine;
  readonly components: NodeComponents;
}

/** The aging and the next start take less time, so the next incarnations are known in advance. */
const incarnationLeadMs = 1_500;

/**
 * Starts the machines, and resolves when they serve. If the plan has ages, they first found the
 * cluster and stop, their directories get old in place, and they start again.
 */
export async function startAtAge(stage: Stage): Promise<void> {
  const { cluster, plan } = stage;
  if (plan.ages !== null) await foundAndAge(stage, plan.ages);
  for (const machine of cluster.machines) machine.start();
  await untilServing(stage);
}

/**
 * A process numbers its batches from 1, but follows a checkpoint that has later ones of its own.
 * Only an aged checkpoint has such batches at the start.
 */
export function catchUpWithSequence({ loaded, components: { coordinator } }: KiwiServer): void {
  const { node, incarnation, stateMachine } = coordinator;
  void loaded.then(() => {
    if (stateMachine.origins.lastSequence(node, incarnation) > 2 ** 20) coordinator.stateReplaced();
  });
}

async function foundAndAge(stage: Stage, ages: Ages): Promise<void> {
  const { cluster, plan, scheduler } = stage;
  for (const machine of cluster.machines) {
    // The log of the bootstrap is no part of the cluster's history.
    machine.settings['backup-target'] = '';
    machine.start();
  }
  await untilServing(stage);
  const groups = await checkpointAtRest(stage);
  for (const machine of cluster.machines) {
    machine.kill();
    machine.settings['backup-target'] = plan.backupTarget;
  }
  const incarnation = Math.ceil(scheduler.startOfRun + scheduler.now + incarnationLeadMs);
  const loop = new EventLoop(scheduler);
  await Promise.all([
    ...cluster.machines.map((machine) => ageMap(machine, machine.disk.attach(loop), ages)),
    ...groups.flatMap((members, shard) => {
      const ids = members.map(({ components }) => components.coordinator.node);
      const group = { shard, members: ids, incarnation };
      return members.map((member) => ageMember(stage, member, group, ages, loop));
    }),
  ]);
  loop.end();
  stage.note('run', 'the directories have got their age');
}

/** Resolves with the members of each shard, when all have a checkpoint of their whole log. */
async function checkpointAtRest(stage: Stage): Promise<Member[][]> {
  const groupsOf = () => allShards(stage.plan.shards).map((shard) => membersOf(stage, shard));
  const isBehind = ({ components: { raft } }: Member) =>
    raft.status.snapshotIndex < raft.status.lastIndex;
  for (;;) {
    await eventually(stage, () => groupsOf().map(unrestOf).find(Boolean) ?? null);
    const behind = groupsOf().flat().filter(isBehind);
    if (behind.length === 0) return groupsOf();
    await Promise.all(behind.map(({ components }) => components.raft.snapshot()));
  }
}

function membersOf({ cluster }: Stage, shard: number): Member[] {
  const members = cluster.leaderOf(shard)?.server?.components.raft.membership.members ?? [];
  return cluster.processes.flatMap(({ machine, server, shard: own }) => {
    if (server === null || own !== shard) return [];
    const { components } = server;
    const isMember = members.some(({ id }) => Number(id) === components.coordinator.node);
    return isMember ? [{ machine, components }] : [];
  });
}

/** Says why a group is not at the end of its bootstrap, or returns null. */
function unrestOf(members: readonly Member[]): string | null {
  const parts = members.map(({ components }) => components);
  const leader = parts.find(({ raft }) => raft.role === 'leader');
  if (leader?.raft.membership.members.length !== members.length) return 'a group is incomplete';
  if (leader.coordinator.stateMachine.features.list().length === 0) return 'no feature is enabled';
  const { term, lastIndex } = leader.raft.status;
  const isAtRest = parts.every(
    ({ raft: { status } }) => status.term === term && status.appliedIndex === lastIndex,
  );
  return isAtRest ? null : 'a member has not caught up';
}

async function ageMember(
  { plan }: Stage,
  { machine, components }: Member,
  group: AgedGroup,
  ages: Ages,
  loop: EventLoop,
): Promise<void> {
  const disk = machine.disk.attach(loop);
  const clock = machine.clock.attach(loop);
  const { dataDirectory } = machine.configuration;
  const directory = machine.hasSupervisor
    ? memberDirectory(dataDirectory, group.shard, components.coordinator.node)
    : dataDirectory;
  const log = disk.segmentLog({
    directory: join(directory, dataFiles.log),
    wallClock: () => 0,
    logger: silentLogger,
  });
  await log.open();
  await log.identity.bumpIncarnation(group.incarnation - 2);
  await log.close();
  await ageDirectory({ disk, clock }, directory, ages, (meta) => agedMeta(meta, group, plan, ages));
}

async function ageMap(machine: Machine, disk: ProcessDisk, ages: Ages): Promise<void> {
  const { dataDirectory } = machine.configuration;
  const file = await readMachineFile(dataDirectory, disk);
  if (file === null) return;
  const aged = <Record extends { readonly version: number }>(record: Record): Record => ({
    ...record,
    version: record.version + Math.max(0, ages.mapVersion - 5),
  });
  const { machines, shards } = file.map;
  const map = { ...file.map, machines: machines.map(aged), shards: shards.map(aged) };
  await writeMachineFile(dataDirectory, { ...file, map }, disk);
}
