import type { KiwiServer, NodeComponents } from '@kiwi/kiwi-server/processes';
import { dataDigestOf } from '@kiwi/redis-server';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import { generationOf } from '@kiwi/sharding';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';

/** Checks that all members of every shard catch up, and then have the same replicated state. */
export async function checkMembersAgree(stage: Stage): Promise<void> {
  for (let shard = 0; shard < stage.cluster.groups; shard++)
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
  const { slots, resharding } = coordinator.applier as KiwiStateMachine;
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
    slots: slots.stored(),
    resharding: resharding.stored(),
    feeds: keyspace.feeds.stored(),
    'records of feeds': dataDigestOf({ databases: [keyspace.feeds.database] }),
  };
  return new Map(Object.entries(state).map(([name, value]) => [name, JSON.stringify(value)]));
}

/**
 * Compares a few counts of all members at each position of the log. A member runs the commands of
 * its own clients in another way than the others do. A difference from that, such as a wait that is
 * left over, is often gone by the end of the run.
 */
export class Lockstep {
  /** By shard and index: the counts of the first member that has got there. */
  readonly #seen = new Map<string, { readonly node: number; readonly counts: string }>();
  readonly #onViolation: (violation: Violation) => void;

  constructor(onViolation: (violation: Violation) => void) {
    this.#onViolation = onViolation;
  }

  watch({ components }: KiwiServer): void {
    const { applier, stateMachine } = components.coordinator;
    const apply = applier.apply.bind(applier);
    applier.apply = (entries) => {
      apply(entries);
      if (!stateMachine.isPaused) this.#compare(components);
    };
  }

  #compare(components: NodeComponents): void {
    const { node, stateMachine } = components.coordinator;
    const shard = components.shard?.index ?? 0;
    const place = `entry ${stateMachine.appliedIndex} of shard ${shard} (generation ${generationOf(node)})`;
    const counts = countsOf(components);
    const first = this.#seen.get(place);
    if (first === undefined) this.#seen.set(place, { node, counts });
    else if (first.counts !== counts) {
      const evidence = `member ${first.node} has ${first.counts}, and member ${node} has ${counts}`;
      this.#onViolation(new Violation('members agree', `after ${place}, ${evidence}`));
    }
  }
}

function countsOf({ keyspace, coordinator }: NodeComponents): string {
  const { waiters, taken, watches, uploads, receipts, slots } = coordinator.stateMachine;
  const keys = keyspace.databases.reduce((sum, { size }) => sum + size, 0);
  const { feeds } = keyspace;
  const feedBytes = feeds.list.reduce((sum, { bytes }) => sum + bytes, 0);
  return (
    `${keys} keys, ${waiters.size} waits, ${taken.size} pops on their way, ` +
    `${watches.list().length} watches, ${uploads.totalBytes} bytes of uploads, receipt ${receipts.serial} ` +
    `${feedBytes} bytes of feeds at ${feeds.clock.stored().join('-')} ` +
    `epoch ${slots.epoch} with ${slots.strays.length} pending requeues, ` +
    `and the time ${keyspace.clock.appliedMs}`
  );
}
