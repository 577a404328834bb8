import type { CoreState } from './core-state.ts';
import type { RaftMessage } from './messages.ts';
import type { NodeId } from './types.ts';

/**
 * Answers a request of an earlier term, so that its sender learns the current term and steps
 * down.
 */
export function answerOutdated(state: CoreState, from: NodeId, message: RaftMessage): void {
  const { term, log, writes } = state;
  const after = writes.termAndVote;
  switch (message.type) {
    case 'append': {
      const index = message.prevLogIndex;
      const hintIndex = log.lastIndex;
      const hintTerm = log.lastTerm;
      const refusal = { term, success: false, index, hintIndex, hintTerm };
      state.send(from, { type: 'appendResponse', ...refusal }, after);
      break;
    }
    case 'heartbeat':
      // Never return its round. The sender may have restarted and now lead the current term, with
      // rounds that start at 1 again, so the old round number would confirm its new reads.
      state.send(from, { type: 'heartbeatResponse', term, round: 0 }, after);
      break;
    case 'readIndex': {
      const refusal = { term, id: message.id, index: null, stamp: 0 };
      state.send(from, { type: 'readIndexResponse', ...refusal }, after);
      break;
    }
    default:
      break; // A late answer, or a transfer that has been overtaken.
  }
}
