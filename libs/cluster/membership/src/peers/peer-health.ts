import type { Configuration } from '@kiwi/cluster-config';
import { PeerHealthMonitor, healthThresholds } from '@kiwi/discovery';
import { onSharedTimer } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { AuditLog } from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';

/** A chunk of a full sync may fill a slow link for this long before its peer is suspected. */
const chunkMsMax = 3_000;

export interface PeerWatch {
  readonly monitor: PeerHealthMonitor;
  stop(): void;
}

/**
 * Monitors the health of the peers through the control streams. Changes are written to the log and
 * the audit log. `followMembership` determines the monitored peers.
 */
export function watchPeers(options: {
  readonly cluster: Configuration['cluster'];
  readonly transport: GrpcTransport;
  readonly clock: Clock;
  readonly audit: AuditLog;
}): PeerWatch {
  const { cluster, transport, clock, audit } = options;
  const thresholds = healthThresholds(cluster);
  const monitor = new PeerHealthMonitor({ thresholds, now: () => clock.now() });
  transport.onContact((peer, nowMs, roundTripMs) => monitor.contact(peer, nowMs, roundTripMs));
  transport.onHeard((peer) => monitor.contact(peer, clock.now()));
  transport.onTransfer((peer, isChunkDue) => {
    const { suspectedAfterMs } = thresholds;
    monitor.excuse(peer, clock.now() + (isChunkDue ? chunkMsMax : suspectedAfterMs));
  });
  transport.onPeerState((peer, state) => {
    if (state === 'disconnected') monitor.lost(peer, clock.now());
  });
  monitor.on('transition', ({ peer, from, to }) =>
    audit.record('member_health_changed', { member: peer, from, to }),
  );
  // The check runs after pending I/O, because messages of peers may be waiting there if this
  // process was paused.
  const check = () => clock.atEndOfTurn(() => monitor.check());
  return { monitor, stop: onSharedTimer(clock, cluster.heartbeatIntervalMs, check) };
}

/**
 * Monitors all members of the cluster except this node. The audit log records added and removed
 * members.
 */
export function followMembership(
  raft: RaftNode,
  monitor: PeerHealthMonitor,
  audit: AuditLog,
): void {
  let known: ReadonlyMap<string, string> | null = null;
  raft.on('membership', ({ membership }) => {
    const members = new Map(membership.members.map(({ id, address }) => [id, address]));
    monitor.setPeers([...members.keys()].filter((id) => id !== raft.status.id));
    for (const [member, address] of known === null ? [] : members) {
      if (known?.has(member) === false) audit.record('member_joined', { member, address });
    }
    for (const member of known?.keys() ?? []) {
      if (!members.has(member)) audit.record('member_left', { member, reason: 'removed' });
    }
    known = members;
  });
}

/** Milliseconds since the last message of a peer. Null before the first one. */
export function silenceMs(monitor: PeerHealthMonitor, peer: string, nowMs: number): number | null {
  const lastContactMs = monitor.health(peer)?.lastContactMs ?? null;
  return lastContactMs === null ? null : Math.max(0, Math.round(nowMs - lastContactMs));
}
