import type { RaftResponse } from '../core/events.ts';
import { isTemporary } from '../core/temporary-reasons.ts';
import type { LogIndex, NodeId, RequestId } from '../core/types.ts';
import { RaftError } from '../errors.ts';

/**
 * The outcome of a proposal. `notLeader`, `rejected` and `overloaded` mean that it is not committed
 * and never will be. `indeterminate` means that this node cannot know: it may already be committed,
 * or may be later.
 */
export type Outcome<Result = unknown> =
  /**
   * Committed and applied on this node. `result` is the state machine's return value for the entry.
   */
  | { readonly type: 'committed'; readonly index: LogIndex; readonly result: Result }
  | { readonly type: 'notLeader'; readonly leader: NodeId | null }
  /** With `isPermanent`, the data itself is at fault, so a retry is useless. */
  | { readonly type: 'rejected'; readonly reason: string; readonly isPermanent?: true }
  | { readonly type: 'indeterminate'; readonly reason: string }
  | { readonly type: 'overloaded' };

/** A point in the log at which a read is linearizable. */
export interface ReadPoint {
  /** Already applied on this node when the promise resolves. */
  readonly index: LogIndex;
  /** The leader's application clock (`readStamp`), read after the request was made. */
  readonly stamp: number;
}

/** A request the core has not answered yet. */
export interface Request {
  readonly answer: (response: RaftResponse) => void;
  /** Called when the node stops before there is an answer. */
  readonly abandon: (error: RaftError) => void;
}

/** The pending requests by the id that the core returns in its answer. */
export class Requests {
  readonly #waiting = new Map<RequestId, Request>();
  #lastId: RequestId;

  /** Ids start after `lastId`. */
  constructor(lastId: RequestId) {
    this.#lastId = lastId;
  }

  add(request: Request): RequestId {
    const id = ++this.#lastId;
    this.#waiting.set(id, request);
    return id;
  }

  /** Passes an answer to the waiting request, if there is one. */
  answer(id: RequestId, response: RaftResponse): void {
    const request = this.#waiting.get(id);
    if (request === undefined) return;
    this.#waiting.delete(id);
    request.answer(response);
  }

  abandonAll(error: RaftError): void {
    const requests = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const request of requests) request.abandon(error);
  }
}

/** The outcome of a proposal that was not accepted. */
export function refusal(response: RaftResponse): Outcome {
  switch (response.type) {
    case 'notLeader':
    case 'overloaded':
    case 'rejected':
      return response;
    default:
      return { type: 'rejected', reason: `unexpected answer ${response.type}` };
  }
}

/** The error of a request that was not granted. */
export function errorOf(response: RaftResponse): RaftError {
  switch (response.type) {
    case 'notLeader': {
      const { leader } = response;
      const text =
        leader === null
          ? 'there is no leader that could answer now'
          : `this node does not lead; ask ${leader}`;
      return new RaftError('RAFT_NOT_LEADER', text, { leader });
    }
    case 'overloaded':
      return new RaftError('RAFT_OVERLOADED', 'too many requests are waiting');
    case 'rejected':
      return new RaftError('RAFT_REJECTED', response.reason, {
        isRetryable: isTemporary(response.reason),
      });
    case 'indeterminate':
      return new RaftError('RAFT_INDETERMINATE', response.reason);
    default:
      return new RaftError('RAFT_REJECTED', `unexpected answer ${response.type}`);
  }
}
