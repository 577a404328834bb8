import {
  askExtension,
  askProcesses,
  killClients,
  ownersOf,
  serveClientTopics,
} from '@kiwi/redis-server';
import type { Routing, ServerContext, Session } from '@kiwi/redis-server';
import type { ShardStream } from '@kiwi/sharding';
import { SharedLanes } from './lanes/shared-lanes.ts';
import { LendableClient } from './lending/lendable-client.ts';
import type { LoanMessage } from './loan-protocol.ts';
import { SocketBorrower } from './lending/socket-borrower.ts';
import { SocketLender } from './lending/socket-lender.ts';
import { Listeners } from './listeners.ts';
import type { ShardedExtension } from './proxy/proxy-protocol.ts';
import { ProxySession } from './proxy/proxy-session.ts';
import { SessionRouter } from './routing/session-router.ts';
import type { ShardNetwork } from './shard-network.ts';
import { ClusterFigures } from './totals/cluster-figures.ts';
import { serveStatisticsTopics } from './totals/statistics-topics.ts';

/**
 * The routers and proxies of this process, and what happens to them when its shard moves away. It
 * outlives the member of the shard and its server.
 */
export class ShardSessions implements Routing {
  readonly #network: ShardNetwork;
  readonly #proxies = new Set<ProxySession>();
  readonly #listeners = new Listeners();
  readonly #lanes: SharedLanes;
  readonly #borrower: SocketBorrower;
  #lender: SocketLender | null = null;
  #server: ServerContext | null = null;
  #figures: ClusterFigures | null = null;
  #isClosed = false;

  constructor(network: ShardNetwork) {
    this.#network = network;
    this.#lanes = new SharedLanes(network);
    this.#borrower = new SocketBorrower({
      network,
      server: () => (this.#isClosed || !network.users.areKnown ? null : this.#server),
      routerFor: (session) => this.#routerFor(session),
    });
  }

  /** New proxies run in this server. */
  serve(context: ServerContext): void {
    this.#server = context;
    const { peers } = this.#network;
    serveClientTopics(peers, context);
    serveStatisticsTopics(peers, context);
    peers.serve(askExtension, async ({ args }) => [
      await (context.extension as ShardedExtension).answerDirectly(args),
    ]);
    this.tableChanged();
    const { fences } = context.coordinator;
    fences.onFenced(() => {
      for (const proxy of this.#proxies) if (fences.covers(proxy)) proxy.abort();
    });
  }

  get sessions(): Session[] {
    return [...this.#proxies];
  }

  isRemote({ clientId }: ProxySession): boolean {
    const { peers, machine } = this.#network;
    return ownersOf([clientId], peers.others).some((owner) => owner.machine !== machine);
  }

  readonly destinationOf = (session: Session): SessionRouter => {
    const router = this.#routerFor(session);
    const { index, siblings, busyClientsMin } = this.#network;
    if (index === 0 && session.portKind === 'main' && siblings !== null) {
      const { logger, clock } = session.context;
      this.#lender ??= new SocketLender(siblings, busyClientsMin, logger, clock.wallClock());
      router.mover = new LendableClient(session, router.channels, this.#lender);
    }
    return router;
  };

  #routerFor(session: Session): SessionRouter {
    this.#figures ??= new ClusterFigures(this.#network, session.context.clock);
    const host = { network: this.#network, figures: this.#figures, lanes: this.#lanes };
    return new SessionRouter(session, host);
  }

  /** Takes a message from another process of this machine. */
  loanMessage(message: LoanMessage, handle?: object): void {
    if (this.#network.index === 0) this.#lender?.received(message);
    else this.#borrower.received(message, handle);
  }

  /** Another process of this machine has ended. */
  processEnded(shard: number): void {
    if (shard === 0) this.#borrower.lenderEnded();
    else this.#lender?.processEnded(shard);
  }

  /** Whether no client has anything in progress in this process's own shard. */
  get isIdle(): boolean {
    return (
      this.#proxies.size === 0 && [...this.#context.sessions].every((one) => one.pending === 0)
    );
  }

  /** Serves a client of another process. Without the data, it sends the client on at once. */
  admit(stream: ShardStream): void {
    if (this.#isClosed || !this.#network.isServing) return stream.end();
    const proxy: ProxySession = new ProxySession(this.#context, stream, () => {
      this.#proxies.delete(proxy);
      if (proxy.isEvicted) this.#disconnectClientOf(proxy);
    });
    this.#proxies.add(proxy);
  }

  /** Otherwise a new proxy would repeat its reads, and it would not learn of lost messages. */
  #disconnectClientOf(proxy: ProxySession): void {
    const { clientId } = proxy;
    const own = this.#context.sessions.get(clientId);
    if (own !== undefined) return own.evict();
    const owners = ownersOf([clientId], this.#network.peers.others);
    void askProcesses(this.#network.peers, proxy, owners, killClients, ['ID', String(clientId)]);
  }

  close(): void {
    this.#isClosed = true;
    this.#borrower.returnAll();
    for (const proxy of this.#proxies) proxy.dismiss();
  }

  /** Whether all subscribers and broadcast trackers hear exactly the shards in use. */
  get areListenersAttached(): boolean {
    this.#listeners.tick();
    return this.#listeners.areAttached;
  }

  /** Call it when `ShardNetwork.table` has changed. */
  tableChanged(): void {
    this.#listeners.follow(this.#network.count, () =>
      Array.from(this.#server?.sessions ?? [], (session) => {
        return { session, channels: routerOf(session).channels };
      }),
    );
  }

  /** Call it when `ShardNetwork.isServing` has changed. */
  servingChanged(): void {
    for (const session of this.#context.sessions) {
      if (!this.#network.isServing) routerOf(session).transactions.servingEnded();
      routerOf(session).channels.servingChanged();
    }
    this.#context.pubsub.census.servingChanged();
    this.#context.tracking.invalidateAll();
    this.tick();
  }

  /** Call it ten times a second. */
  tick(): void {
    const { isServing } = this.#network;
    this.#listeners.tick();
    this.#lanes.tick();
    this.#lender?.tick();
    this.#borrower.tick();
    for (const proxy of this.#proxies) {
      proxy.forwarder.followReplies();
      if (!isServing || proxy.isEnding || proxy.holdsUpLane) proxy.dismiss();
      else if (proxy.hasOutdatedWait) proxy.dismiss();
    }
    const nowMs = this.#context.clock.now();
    for (const session of this.#context.sessions) {
      if (!isServing) routerOf(session).moveBlocked();
      // A command such as WAIT may take as long as its client likes.
      const isSpanning = session.gate.barrier === 'laterReply' && !session.waitsForClient;
      if (session.unanswered > 0 || isSpanning) routerOf(session).channels.tick(nowMs);
      // A slow shard must not hold back the replies that came before its own.
      if (session.pending === 0 && session.reply.length > 0) session.settled();
    }
  }

  get #context(): ServerContext {
    if (this.#server === null) throw new Error('the shard has no server yet');
    return this.#server;
  }
}

/** Every client of a server with shards has got its router from `destinationOf`. */
function routerOf({ destination }: Session): SessionRouter {
  return destination as SessionRouter;
}
