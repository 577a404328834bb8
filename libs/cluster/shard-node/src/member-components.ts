import type { Condition } from '@kiwi/admin-api';
import type { Keyspace } from '@kiwi/keyspace';
import type { Certificates, ClusterSecrets } from '@kiwi/listener';
import type { MemberLifecycle, PeerWatch } from '@kiwi/membership';
import type { MachineSize } from '@kiwi/memory';
import type { AuditLog } from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import type { RedisServer } from '@kiwi/redis-server';
import type { Coordinator } from '@kiwi/coordinator';
import type { ClusterPinning } from './pinning/cluster-pinning.ts';

/** The components of the member of a shard that this process runs. */
export interface MemberComponents {
  readonly raft: RaftNode;
  readonly coordinator: Coordinator;
  readonly redis: RedisServer;
  /** The id of the member's group, which survives a restart. It is empty until it is known. */
  readonly transport: { readonly clusterId: string };
  readonly pinning: ClusterPinning;
  readonly keyspace: Keyspace;
  readonly audit: Pick<AuditLog, 'record'>;
  readonly latencySeconds: Readonly<Record<'read' | 'write', { readonly sum: number }>>;
  readonly peerWatch: PeerWatch;
  readonly rebuild: { isReplaced(member: string): boolean };
  readonly lifecycle: MemberLifecycle;
  readonly preference: { readonly preferred: readonly number[] };
  readonly secrets: ClusterSecrets;
  readonly adminView: { ready(): Promise<Condition> };
  /** The memory that the data of all shards of the machine may take, and those of one. */
  readonly capacity: { readonly machineBytes: number; readonly processBytes: number };
  readonly size: MachineSize;
  readonly diskWatch: { readonly spareBytes: number | null };
  /** Null without TLS. */
  readonly certificates: Certificates | null;
  readonly persistence: { readonly loading: object | null };
}
