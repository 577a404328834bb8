import type { Logger } from '@kiwi/kernel';
import type { AuditLog } from '@kiwi/observability';
import { systemClock } from '@kiwi/raft-core';
import type { RaftNode } from '@kiwi/raft-core';

/** A faulty node repeats its messages, and must not fill the disk with log lines. */
const refusalEveryMs = 1_000;
const warningEveryMs = 60_000;

/** Writes Raft's events to the log, and changes of leader to the audit log. */
export function logRaftEvents(raft: RaftNode, logger: Logger, audit: AuditLog): void {
  raft.on('role', ({ role, term }) => logger.info('role', { role, term }));
  raft.on('election', ({ term, pre }) => logger.info('election', { term, pre }));
  raft.on('leader', ({ leader, term }) => audit.record('leader_changed', { leader, term }));
  raft.on('truncated', ({ from }) => logger.warn('log_truncated', { from }));
  raft.on('peerMode', ({ peer, mode }) => logger.debug('peer_mode', { peer, mode }));
  raft.on('snapshot', ({ action, index, peer }) => {
    // The checkpoint store logs saved ones itself.
    if (action === 'sent') logger.info('checkpoint_sent', { index, peer });
    if (action === 'installed') audit.record('checkpoint_installed', { index, from: peer });
  });
  raft.on('compacted', ({ index }) => logger.debug('log_compacted', { index }));
  raft.on('snapshotFailed', ({ error }) => logger.error('checkpoint_failed', { error }));
  raft.on('suspended', ({ error }) => {
    logger.error('disk_failed', { error });
    audit.record('disk_failed', { error: error.message });
  });
  raft.on('diskPace', ({ isSlow }) => {
    if (isSlow) logger.warn('disk_slow');
    else logger.info('disk_quick');
  });
  let refusedMs = Number.NEGATIVE_INFINITY;
  let ignoredMs = Number.NEGATIVE_INFINITY;
  raft.on('messageRefused', ({ from, message, reason, isStranger }) => {
    const nowMs = systemClock.now();
    // A removed member still answers until it has noticed its removal.
    if (raft.membership.removed?.includes(from) === true) return;
    // A node that is behind does not know the members that have joined since.
    if (isStranger && nowMs - ignoredMs >= refusalEveryMs) {
      ignoredMs = nowMs;
      logger.info('message_ignored', { from, message });
    } else if (!isStranger && nowMs - refusedMs >= refusalEveryMs) {
      refusedMs = nowMs;
      logger.warn('message_refused', { from, message, reason });
    }
  });
  let otherClusterMs = Number.NEGATIVE_INFINITY;
  raft.on('otherCluster', ({ peer }) => {
    if (systemClock.now() - otherClusterMs < warningEveryMs) return;
    otherClusterMs = systemClock.now();
    logger.error('other_cluster', { peer });
  });
  let forkMs = Number.NEGATIVE_INFINITY;
  raft.on('fork', ({ peer, index }) => {
    if (systemClock.now() - forkMs < warningEveryMs) return;
    forkMs = systemClock.now();
    logger.error('two_histories', { peer, index });
  });
  raft.on('resumed', () => audit.record('disk_recovered', {}));
  raft.on('failed', ({ error }) => logger.error('node_failed', { error }));
}
