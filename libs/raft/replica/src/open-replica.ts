import { FileSnapshotStore } from '@kiwi/checkpoint-storage';
import { RaftNode } from '@kiwi/raft-core';
import { defaultTiming } from '@kiwi/raft-transport';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { ReplicaError } from './errors.ts';
import { Lifetime } from './lifetime.ts';
import type { AnyMachine, DiskMachine, Machine, ReadonlyTable } from './machine/machine.ts';
import { decide } from './members/admission.ts';
import { claimDirectory, directoryError, folderOf } from './members/directory.ts';
import type { Identity } from './members/directory.ts';
import { MemberCalls } from './members/member-calls.ts';
import { finishSettingAside, setAside } from './members/old-copy.ts';
import { waitFor } from './members/wait-for.ts';
import { settingsOf } from './options.ts';
import type { ReplicaOptions, Settings } from './options.ts';
import type { Replica } from './replica.ts';
import { RunningReplica } from './running-replica.ts';
import type { Database } from './state/database.ts';
import { MemoryStore } from './state/memory-store.ts';
import { ReplicatedState } from './state/replicated-state.ts';
import { TableStore } from './state/table-store.ts';

const logBytesMin = 16 * 1024 * 1024;

/**
 * Starts a member, and resolves when it has caught up and votes. That needs a majority, so open
 * several members of one process together. An unused directory joins the cluster at `join`.
 */
export function openReplica<State extends object, Command, Result>(
  options: ReplicaOptions & { readonly machine: Machine<State, Command, Result> },
): Promise<Replica<State, Command, Result>>;
export function openReplica<Value, Command, Result>(
  options: ReplicaOptions & { readonly machine: DiskMachine<Value, Command, Result> },
): Promise<Replica<ReadonlyTable<Value>, Command, Result>>;
export async function openReplica(
  options: ReplicaOptions & { readonly machine: AnyMachine },
): Promise<Replica<unknown, unknown, unknown>> {
  const settings = settingsOf(options);
  await finishSettingAside(settings);
  const peersOfCopy: string[] = [];
  try {
    return await openMember(settings, (peers) => peersOfCopy.push(...peers));
  } catch (error) {
    if (peersOfCopy.length === 0) throw error;
  }
  settings.warn('its directory is an old copy, so it moves its files aside and joins again');
  await setAside(settings);
  return openMember({ ...settings, seeds: [...settings.seeds, ...peersOfCopy] }, () => undefined);
}

/** @param onOldCopy gets the addresses of the members, just before such a member fails */
async function openMember(
  settings: Settings,
  onOldCopy: (peers: readonly string[]) => unknown,
): Promise<Replica<unknown, unknown, unknown>> {
  const { machine, logger, world } = settings;
  let database: Database | undefined;
  const openTable = async (onDisk: DiskMachine<unknown, unknown, unknown>) => {
    database = await world.openDatabase(folderOf(settings, 'state'), logger);
    const store = new TableStore(onDisk, database);
    return new ReplicatedState(onDisk, store, await store.open());
  };
  // A faulty initial state is refused before the cluster hears of this member.
  const begun =
    'storage' in machine ? machine : new ReplicatedState(machine, new MemoryStore(machine));
  const calls = new MemberCalls(settings);
  const storage = world.newLog(folderOf(settings, 'log'), logger);
  const enter = (id: string) => join(id, settings, calls);
  const { identity, directoryId } = await claimDirectory(settings, storage, enter);
  const release = async () => database?.close();
  try {
    const state = begun instanceof ReplicatedState ? begun : await openTable(begun);
    const transport = newTransport(settings, identity);
    const { stateMachine, snapshots } = machineOptions(settings, state);
    const node = new RaftNode({
      id: identity.nodeId,
      members: [],
      storage,
      transport,
      trailingPeers: true,
      ownDirectory: { id: directoryId },
      isFitToVote: (learner) => state.observer?.isFitToVote(learner) ?? false,
      ...timingOptions(settings),
      stateMachine,
      snapshots,
    });
    node.on('oldCopy', () => onOldCopy(node.membership.members.map(({ address }) => address)));
    calls.serve(transport.server, (request) =>
      decide(request, node, transport, state.verdict?.outvoted ?? []),
    );
    const life = new Lifetime(() => node.stop().finally(release));
    const parts = { settings, identity, state, node, transport, calls, life };
    return await RunningReplica.start({ ...parts, snapshots: snapshots.store });
  } catch (error) {
    await release();
    throw error;
  }
}

async function join(nodeId: string, settings: Settings, calls: MemberCalls): Promise<Identity> {
  const { address } = settings;
  const seeds = settings.seeds.filter((seed) => seed !== address);
  if (seeds.length === 0) {
    const advice = "pass another member's address as join, or call foundCluster once for a new one";
    throw directoryError(settings, `is in no cluster; ${advice}`);
  }
  let identity = { nodeId, clusterId: '' };
  await waitFor(settings, async () => {
    // A leader of release 1.4 names the former node id only on request.
    const reply = await calls.ask(seeds, { type: 'join', nodeId, address, takesFormerId: true });
    if (reply.type === 'later') return reply.reason;
    if (reply.type !== 'done') throw new ReplicaError('REPLICA_REFUSED', reply.reason);
    identity = { nodeId: reply.formerNodeId || nodeId, clusterId: reply.clusterId };
    return null;
  });
  return identity;
}

function newTransport(settings: Settings, { nodeId, clusterId }: Identity): GrpcTransport {
  const { address, listen, logger, secret, tls } = settings;
  return settings.world.newTransport({
    id: nodeId,
    clusterId,
    address,
    listen,
    logger,
    reflection: false,
    limits: { requestBytesMax: 4096 },
    // A closed connection starts an election, so the transport must be as patient as Raft.
    timing: {
      dialTimeoutMs: Math.max(defaultTiming.dialTimeoutMs, settings.electionTimeoutMs),
      silenceMaxMs: Math.max(defaultTiming.silenceMaxMs, 3 * settings.electionTimeoutMs),
    },
    ...(secret !== undefined && { secrets: () => ({ accepted: [secret], isRequired: true }) }),
    ...(tls !== undefined && { tls }),
  });
}

function timingOptions({ world, electionTimeoutMs }: Settings) {
  return {
    clock: world.clock,
    random: world.random,
    heartbeatIntervalMs: Math.min(100, Math.ceil(electionTimeoutMs / 10)),
    electionTimeoutMinMs: electionTimeoutMs,
    electionTimeoutMaxMs: 2 * electionTimeoutMs,
  };
}

function machineOptions(settings: Settings, state: ReplicatedState) {
  const { machine, snapshotLogBytes, logger, world } = settings;
  const stateMachine = {
    apply: state.apply.bind(state),
    snapshot: state.snapshot.bind(state),
    restore: state.restore.bind(state),
    ...('storage' in machine && { readAppliedIndex: () => state.index }),
  };
  const directory = folderOf(settings, 'snapshots');
  const snapshots = {
    store: new FileSnapshotStore({ directory, stateMachine, logger, fileSystem: world.files }),
    logBytes: () => snapshotLogBytes ?? Math.max(logBytesMin, state.snapshotBytes),
    trailingBytes: snapshotLogBytes ?? logBytesMin,
  };
  return { stateMachine, snapshots };
}
