import { EventEmitter } from 'node:events';
import { describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { AuditLog } from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import { logRaftEvents } from './raft-events.ts';

/** The log of a node that drops one message of each sender. Node 9 has been removed. */
function logOf(...senders: { from: string; isStranger: boolean }[]): string[] {
  const lines: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    info: (event) => void lines.push(`info ${event}`),
    warn: (event) => void lines.push(`warn ${event}`),
  };
  const raft = Object.assign(new EventEmitter(), { membership: { removed: ['9'] } });
  logRaftEvents(raft as unknown as RaftNode, logger, new AuditLog(silentLogger));
  for (const sender of senders) {
    raft.emit('messageRefused', { ...sender, message: 'append', reason: 'a reason' });
  }
  return lines;
}

describe('a dropped message', () => {
  const stranger = { from: '4', isStranger: true };

  it('is no warning if its sender is unknown, because this node may be behind', () => {
    expect(logOf(stranger)).toEqual(['info message_ignored']);
  });

  it('is a warning if a member has sent it, also right after that of a stranger', () => {
    const member = { from: '2', isStranger: false };
    expect(logOf(stranger, member)).toEqual(['info message_ignored', 'warn message_refused']);
  });

  it('is not logged if its sender has been removed', () => {
    expect(logOf({ from: '9', isStranger: true })).toEqual([]);
  });
});
