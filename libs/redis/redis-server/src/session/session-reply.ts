import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { Caller } from '../statistics/caller.ts';
import type { ServerStatistics } from '../server-statistics.ts';

/** A connection's output; counts errors as they are written. */
export class SessionReply extends ReplyEncoder {
  readonly client: Caller;
  /** It is set when this node gives up a write of the client. `SessionChannels` clears it. */
  hasUnknownOutcome = false;
  readonly #statistics: ServerStatistics;

  constructor(client: Caller, statistics: ServerStatistics) {
    super();
    this.client = client;
    this.#statistics = statistics;
  }

  override error(line: string): void {
    this.#statistics.countError(line, this.client.suspendedCall?.command ?? null);
    this.hasUnknownOutcome ||= line.startsWith('INDETERMINATE');
    super.error(line);
  }
}
