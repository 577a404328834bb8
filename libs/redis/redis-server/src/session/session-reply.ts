import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { Publisher } from '../pubsub/order/publisher.ts';
import type { Caller } from '../statistics/caller.ts';
import type { ServerStatistics } from '../server-statistics.ts';

type Client = Caller & { readonly publisher: Pick<Publisher, 'outcomeUnknown'> };

/** A connection's output; counts errors as they are written. */
export class SessionReply extends ReplyEncoder {
  readonly client: Client;
  /** It is set when this node gives up a write of the client. `SessionChannels` clears it. */
  hasUnknownOutcome = false;
  readonly #statistics: ServerStatistics;

  constructor(client: Client, statistics: ServerStatistics) {
    super();
    this.client = client;
    this.#statistics = statistics;
  }

  override error(line: string): void {
    this.#statistics.countError(line, this.client.suspendedCall?.command ?? null);
    if (line.startsWith('INDETERMINATE')) {
      this.hasUnknownOutcome = true;
      this.client.publisher.outcomeUnknown();
    }
    super.error(line);
  }
}
