import type { CheckpointStore } from '@kiwi/checkpoint';
import type { CheckpointConfiguration } from '@kiwi/cluster-config';
import type { SnapshotOptions } from '@kiwi/raft-core';

/** Tells Raft when to create checkpoints, and how to send them. */
export function snapshotOptions(
  { logBytes, trailingBytes, intervalMs, sendBytesPerSecond }: CheckpointConfiguration,
  store: CheckpointStore,
  firstNeededIndex: () => number,
): SnapshotOptions {
  return {
    store,
    // Count a large command when it has run rather than during its upload, so that no checkpoint
    // starts halfway.
    logBytes: () => store.schedule.logBytes(logBytes) + store.uploadBytes,
    isDue: () => store.schedule.isDue,
    trailingBytes,
    firstNeededIndex,
    intervalMs: intervalMs === 0 ? null : intervalMs,
    sendBytesPerSecondMax: sendBytesPerSecond,
  };
}
