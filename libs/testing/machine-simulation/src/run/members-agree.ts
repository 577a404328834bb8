import type { NodeComponents } from '@kiwi/kiwi-server/processes';
import { dataDigestOf } from '@kiwi/redis-server';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';

/** Checks that all members of every shard catch up, and then have the same replicated state. */
export async function checkMembersAgree(stage: Stage): Promise<void> {
  for (let shard = 0; shard < stage.plan.shards; shard++)
    await eventually(stage, () => compareMembers(stage, shard));
}

/** Returns why the members cannot be compared yet, or null when they agree. */
function compareMembers({ cluster }: Stage, shard: number): string | null {
  const leader = cluster.leaderOf(shard);
  if (leader?.server == null) return `shard ${shard} has no leader`;
  const { raft } = leader.server.components;
  const members: [SimulatedProcess, NodeComponents][] = [];
  for (const { id } of raft.membership.members) {
    const process = cluster.processes.find(
      (one) => one.shard === shard && one.server?.components.coordinator.node === Number(id),
    );
    if (process?.server == null) return `member ${id} of shard ${shard} does not run`;
    const { components } = process.server;
    const { appliedIndex } = components.raft.status;
    if (appliedIndex !== raft.status.lastIndex || components.coordinator.stateMachine.isPaused)
      return `${process.name} has applied ${appliedIndex} of ${raft.status.lastIndex} entries`;
    members.push([process, components]);
  }
  const expected = stateOf(leader.server.components);
  for (const [process, components] of members) {
    for (const [name, text] of stateOf(components)) {
      if (text === expected.get(name)) continue;
      const evidence = `${leader.name} has ${expected.get(name)}, and ${process.name} has ${text}`;
      throw new Violation('members agree', `their ${name} differ: ${evidence}`);
    }
  }
  return null;
}

function stateOf({ keyspace, coordinator }: NodeComponents): Map<string, string> {
  const { origins, receipts, features, pinned } = coordinator.stateMachine;
  // The last read has left its own time, which would hide keys that the log has not expired yet.
  keyspace.clock.nowMs = keyspace.clock.appliedMs;
  const deadlines = keyspace.databases.flatMap((database) =>
    [...database.keys()].flatMap((key) => database.deadline(key) ?? []),
  );
  const state = {
    data: dataDigestOf(keyspace),
    deadlines: deadlines.sort(),
    origins: origins.list(),
    receipts: receipts.stored(),
    features: features.list(),
    'pinned databases': pinned.list,
  };
  return new Map(Object.entries(state).map(([name, value]) => [name, JSON.stringify(value)]));
}
