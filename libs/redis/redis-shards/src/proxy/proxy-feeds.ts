import { feedPage, raisesFeedClock } from '@kiwi/commands';
import type { Feed } from '@kiwi/keyspace';
import type { Session } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import { notify } from './proxy-messages.ts';
import { proxyNotice } from './proxy-protocol.ts';

/** What a proxy does for a client that reads a feed of all shards. */
export class ProxyFeeds {
  readonly #session: Session;
  #cancels: (() => void)[] = [];

  constructor(session: Session) {
    this.#session = session;
  }

  /** Handles `proxyRequest.feedPage`. */
  page(args: readonly string[], call: readonly string[]): void {
    const session = this.#session;
    const { commands, coordinator, keyspace } = session.context;
    this.stopListening();
    const command = commands.ofLogged(call);
    const refusal = command && session.access.refusalOf(command, call);
    if (refusal !== null) return session.refuse(refusal);
    if (!raisesFeedClock(keyspace, args))
      return coordinator.read(session, feedPage, args, session.db);
    const frame = encodeCommand(args);
    coordinator.write(session, feedPage, args, session.db, frame, 0, frame.length);
  }

  /** Handles `proxyRequest.feedNews`. */
  listen(wanted: readonly string[]): void {
    const { context, closed } = this.#session;
    const { feeds } = context.keyspace;
    this.stopListening();
    if (closed) return;
    const cancels = this.#cancels;
    // The step that has changed the feed must end first.
    const again = () =>
      context.clock.atEndOfTurn(() => {
        if (this.#cancels === cancels) this.listen(wanted);
      });
    for (let i = 0; i < wanted.length; i += 2) {
      const name = wanted[i] as string;
      const [ms = 0, seq = 0] = (wanted[i + 1] ?? '').split('-').map(Number);
      const feed = feeds.find(name);
      if (feed === undefined || feed.hasRecordsAfter({ ms, seq })) return this.#tell(feed);
      cancels.push(feeds.listen(name, again));
    }
  }

  stopListening(): void {
    for (const cancel of this.#cancels) cancel();
    this.#cancels = [];
  }

  #tell(feed: Feed | undefined): void {
    this.stopListening();
    notify(this.#session, proxyNotice.feedNews, JSON.stringify(feed?.newestId ?? null));
  }
}
