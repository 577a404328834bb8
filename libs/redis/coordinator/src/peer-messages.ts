import type { NodeId } from '@kiwi/raft-core';
import { peerMessageKind } from './cluster/peer-channel.ts';
import type { CoordinatorComponents } from './coordinator-components.ts';

/**
 * Dispatches a message of another coordinator. Ignores kinds that are not meant for the
 * coordinator.
 */
export function receivePeerMessage(
  parts: CoordinatorComponents,
  from: NodeId,
  kind: number,
  payload: Uint8Array,
): void {
  const { link, writes, clocks, memory, progress, flow, turn, rollCall } = parts;
  const { longScripts, skipping, comparison, enabling } = parts;
  if (kind === peerMessageKind.batch) {
    link.batchReceived(from, Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength));
    // The appended entry needs the same work at the end of the turn as a local one.
    turn.schedule();
  } else if (kind === peerMessageKind.memory) memory.received(from, payload);
  else if (kind === peerMessageKind.clockAnswer) {
    clocks.members.answered(from, payload);
    parts.distance.answered(from, payload);
  } else if (kind === peerMessageKind.retry) writes.retryAsked();
  else if (kind === peerMessageKind.presenceQuestion) rollCall.questioned(from, payload);
  else if (kind === peerMessageKind.presenceAnswer) rollCall.answered(payload);
  else if (kind === peerMessageKind.progressQuestion) progress.questioned(from, payload);
  else if (kind === peerMessageKind.progressAnswer) progress.answered(payload);
  else if (kind === peerMessageKind.clockQuestion) clocks.members.questioned(from, payload);
  else if (kind === peerMessageKind.killScript) longScripts.killAsked(payload);
  else if (kind === peerMessageKind.onDisk) enabling.limitsAsked(from);
  else if (kind === peerMessageKind.applyLag) flow.told(from, payload);
  else if (kind === peerMessageKind.skipped) skipping.told(payload);
  else if (kind === peerMessageKind.digestQuestion) comparison.questioned(payload);
  else if (kind === peerMessageKind.digestAnswer) comparison.answered(from, payload);
}
