import type { NodeId } from '@kiwi/raft-core';
import type { CoordinatorComponents } from './coordinator-components.ts';
import { withdrawAbandoned } from './submitting/withdrawal.ts';

/** Tells the components of a new leader, or that none is known, and sends the batches again. */
export function leaderChanged(components: CoordinatorComponents, leader: NodeId | null): void {
  const { consensus, link, writes } = components;
  if (consensus.leader === null) withdrawAbandoned(components);
  consensus.leader = leader;
  link.leaderChanged();
  components.enabling.leaderChanged();
  components.capacityLogging.leaderChanged();
  components.subscribers.leaderChanged();
  components.scriptsInFlight.leaderChanged();
  components.memory.leaderChanged();
  if (leader !== null) writes.sendAgain();
}

/** A connection has been established or restored. Messages of the last one may be lost. */
export function peerConnected(components: CoordinatorComponents, peer: NodeId): void {
  const { consensus, skipping, writes } = components;
  skipping.peerConnected(peer);
  if (peer === consensus.leader) writes.sendAgain();
}
