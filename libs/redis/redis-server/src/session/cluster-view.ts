import { firstKeyOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { keySlot, slotCount } from '@kiwi/keyspace';
import { hasClusterPorts, isStandby, machineOf, slotsOf } from '@kiwi/sharding';
import type { ClusterMap, SlotRange, SlotTable } from '@kiwi/sharding';
import { listedMembers } from '../node-view.ts';
import type { MemberView, NodeView } from '../node-view.ts';
import type { Client } from './client.ts';
import type { RegisteredCommand } from './command-registry.ts';
import type { Services } from './server-context.ts';
import type { Session } from './session.ts';

/** A Raft group and its slots. To cluster clients, its leader is a master. */
export interface GroupView {
  /** Every slot is in one group, even while it changes its owner. */
  readonly slots: readonly SlotRange[];
  readonly term: number;
  readonly leader: string | null;
  /** The leader first. */
  readonly members: readonly MemberView[];
}

/** One group for each shard in use. */
export function groupsOf(client: Client<'node' | 'settings' | 'shards'>): readonly GroupView[] {
  const { node, shards } = client.context;
  if (shards !== null) {
    const { map, table } = shards;
    return rangesByShard(map, table)
      .map((slots, index) => ({ slots, ...groupOf(client, map, index) }))
      .filter(({ slots }, index) => index < table.count || slots.length > 0);
  }
  const { term, leader } = node;
  const members = listedMembers(node)
    .map((member) => reachableBy(client, member))
    .sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
  return [{ slots: [slotsOf({ index: 0, count: 1 })], term, leader, members }];
}

/** Clients fail on a hole, so shard 0 stands for an owner that the map does not know yet. */
function rangesByShard({ shards }: ClusterMap, table: SlotTable): SlotRange[][] {
  const ranges = shards.map((): SlotRange[] => []);
  const ownerOf = (slot: number) => {
    const owner = table.ownerOf(slot);
    return (shards[owner]?.members.length ?? 0) > 0 ? owner : 0;
  };
  for (let first = 0, last = 0; first < slotCount; first = ++last) {
    const owner = ownerOf(first);
    while (last + 1 < slotCount && ownerOf(last + 1) === owner) last++;
    ranges[owner]?.push({ first, last });
  }
  return ranges;
}

/** The id of this process among the members of {@link groupsOf}. */
export function ownIdOf({ node, shards }: Services<'node' | 'shards'>): string {
  return shards === null ? node.nodeId : processId(shards.index, shards.machine);
}

/** Names the process of a shard on a machine. */
export const processId = (shard: number, machine: number): string => `${shard}/${machine}`;

/** A shard as cluster clients see it: its voters, the leader first. A standby adds standbys. */
function groupOf(
  client: Client<'shards'>,
  map: ClusterMap,
  index: number,
): Omit<GroupView, 'slots'> {
  const { term = 0, leader = null, members = [] } = map.shards[index] ?? {};
  const isAtStandby = isStandby(map, client.context.shards?.machine ?? 0);
  const voters = members
    .filter(({ id, isVoter }) => isVoter || (isAtStandby && isStandby(map, machineOf(id))))
    .sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
  return {
    term,
    leader: leader === null ? null : processId(index, machineOf(leader)),
    members: voters.flatMap(({ id, health }) =>
      viewsOf(client, map, index, machineOf(id), health !== 'down'),
    ),
  };
}

/** The process of a shard on a machine; none if the machine is unknown. */
export function viewsOf(
  client: Client<never>,
  map: ClusterMap,
  shard: number,
  machine: number,
  reachable: boolean,
  // In mode `redirect`, the main ports serve cluster clients already.
  prefersClusterPorts = client.portKind !== 'main' || client.mode !== 'redirect',
): MemberView[] {
  const usesClusterPorts = prefersClusterPorts && hasClusterPorts(map);
  return map.machines
    .filter(({ id }) => id === machine)
    .map(({ clientHost, clientPort, clusterPort }) => ({
      id: processId(shard, machine),
      host: reachableHost(client, clientHost),
      port: ((usesClusterPorts && clusterPort) || clientPort) + shard,
      role: 'voter',
      reachable,
      contactMs: null,
      ackedIndex: 0,
      unsentBytes: 0,
    }));
}

/** Raft knows the leader of this process's shard before the map does. Null without shards. */
function leaderOfOwnShard(client: Client<'node' | 'shards'>): MemberView | null {
  const { node, shards } = client.context;
  if (shards === null || node.leader === null) return null;
  return viewsOf(client, shards.map, shards.index, machineOf(Number(node.leader)), true)[0] ?? null;
}

/** The error that sends a cluster client to the leader of a slot. */
export function movedTo(
  client: Client<'shards'>,
  map: ClusterMap,
  slot: number,
  shard: number,
): string {
  const { leader, members } = groupOf(client, map, shard);
  const target = members.find(({ id }) => id === leader);
  if (target === undefined) return 'CLUSTERDOWN No leader is known at present';
  return `MOVED ${slot} ${target.host}:${target.port}`;
}

/** Hosts on which a node listens on all interfaces. Nobody can connect to them. */
const unspecifiedHosts: ReadonlySet<string> = new Set(['0.0.0.0', '::']);
/** Prefix of IPv4 addresses on an IPv6 socket. */
const mappedPrefix = /^::ffff:(?=\d+\.)/;

/**
 * A member with an address that this client can connect to. A node that listens on all interfaces
 * does not know its own address, so it returns the one that the client used.
 */
export function reachableBy(client: Client<'node' | 'settings'>, member: MemberView): MemberView {
  if (member.id !== client.context.node.nodeId) return member;
  const host = reachableHost(client, member.host);
  // Port 0 in the configuration means that the operating system has chosen the port.
  const port = member.port === 0 ? client.context.settings.port : member.port;
  return { ...member, host, port };
}

/** A host of this machine to which this client can connect. */
function reachableHost(client: Client<never>, host: string): string {
  return unspecifiedHosts.has(host) ? dialedHost(client) : host;
}

function dialedHost({ localAddress, unixSocket }: Client<never>): string {
  if (unixSocket !== null) return '127.0.0.1';
  const host = localAddress.slice(0, localAddress.lastIndexOf(':'));
  return host.replace(/^\[|\]$/g, '').replace(mappedPrefix, '');
}

/**
 * The error of a follower in mode `redirect`, in the format that cluster clients expect: the slot
 * of the first key and the leader's address. Null when this node serves the command itself.
 * Commands without keys have no slot to move to, and every node can answer them.
 * @param client with shards, the leader's port depends on where the client has connected
 */
export function movedError(
  node: NodeView,
  command: CommandInfo,
  args: readonly string[],
  client?: Client<'node' | 'shards'>,
): string | null {
  if (node.leader === node.nodeId) return null;
  const firstKey = firstKeyOf(command, args);
  if (firstKey === undefined) return null;
  const leader = (client && leaderOfOwnShard(client)) ?? node.leaderAddress;
  if (leader === null) return 'CLUSTERDOWN No leader is known at present';
  return `MOVED ${keySlot(firstKey)} ${leader.host}:${leader.port}`;
}

/** The error that sends a client in mode `redirect` to the leader. Null if it is served here. */
export function redirectionOf(
  session: Session,
  command: RegisteredCommand,
  args: readonly string[],
  db = session.transactions.db,
): string | null {
  const { context, destination } = session;
  if (context.coordinator.isLeader || !destination.mayRedirect(command, args, db)) return null;
  return movedError(context.node, command.info, args, session);
}
