import {
  SessionPublisher,
  SessionSubscriptions,
  SessionTracking,
  withStamp,
} from '@kiwi/redis-server';
import type { PubSubMessage, Session, Stamp } from '@kiwi/redis-server';
import { encodeNotice, proxyNotice } from './proxy-protocol.ts';

/**
 * What a proxy does for the order of messages. The `Publisher` and the `Inbox` that count are in
 * the client's process.
 */
export class ProxyMessages extends SessionSubscriptions {
  declare readonly session: Session;
  #hasMissed = false;

  /** The client's process notices that the proxy is gone, and disconnects the client. */
  override missed(): void {
    this.#hasMissed = true;
    this.session.context.clock.atEndOfTurn(() => this.session.abort());
  }

  override deliver(message: PubSubMessage, stamp: Stamp | null): void {
    if (this.#hasMissed) return;
    const encoded = message.encoded(this.session.reply.protocol);
    if (stamp === null) this.session.push(encoded);
    else notify(this.session, proxyNotice.stampedMessage, withStamp(stamp, encoded));
  }

  /** The notice must come before the reply, after which the client may publish elsewhere. */
  published(route: string, position: number): void {
    this.session.output.sendAhead(encodeNotice(proxyNotice.published, `${route}:${position}`));
  }

  /** The first attempt of a write may have published. Its fence is applied, and so is that. */
  retried(): void {
    const { pubsub, coordinator } = this.session.context;
    this.published(pubsub.logRoute, coordinator.stateMachine.appliedIndex);
  }

  /** Handles `proxyRequest.reach`. */
  reach(route: string, position: number): void {
    this.session.context.pubsub.waits.add(route, position, this.#reached);
  }

  readonly #reached = (route: string, position: number): void =>
    notify(this.session, proxyNotice.reached, `${route}:${position}`);
}

/** A proxy has the label of its client, which may continue on another route. */
export class ProxyPublisher extends SessionPublisher {
  declare protected readonly session: Session & { readonly subscriptions: ProxyMessages };
  plainLabel = '';

  override get label(): string {
    return this.plainLabel;
  }

  override delivered(route: string, position: number): void {
    if (this.published(route, position)) this.session.subscriptions.published(route, position);
  }
}

export class ProxyTracking extends SessionTracking {
  protected override notify(keys: readonly string[] | null): void {
    if (this.isActive) notify(this.session, proxyNotice.invalidation, JSON.stringify(keys));
  }
}

/** Sends a notice to the client's process, after the completed replies. */
export function notify(
  {
    output,
    access,
  }: {
    readonly output: Pick<Session['output'], 'push'>;
    readonly access: Pick<Session['access'], 'mayListen'>;
  },
  kind: string,
  content: string,
): void {
  if (access.mayListen()) output.push(encodeNotice(kind, content));
}
