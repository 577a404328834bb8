import type { Reply } from '@kiwi/resp-protocol/testing';

/** What a client knows about a write that it has sent. */
export type Outcome = 'acknowledged' | 'refused' | 'unknown';

export function outcomeOf(reply: Reply): Outcome {
  if (reply.type !== 'error') return 'acknowledged';
  return reply.line.startsWith('INDETERMINATE') ? 'unknown' : 'refused';
}
