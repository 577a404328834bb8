import { Session, SocketConnection } from '@kiwi/redis-server';
import type { ServerContext } from '@kiwi/redis-server';
import { describedUser } from '@kiwi/state-machine';
import type { SessionRouter } from '../routing/session-router.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { BorrowedClient } from './borrowed-client.ts';
import type { LoanMessage, Siblings } from '../loan-protocol.ts';

/** A client that has sent nothing for this long goes back to its lender. */
const idleLoanMs = 5_000;
/** CLIENT LIST shows a lent client's traffic as of this many ticks ago. */
const reportTicks = 10;
const lender = 0;

type Lend = Extract<LoanMessage, { type: 'lend' }>;

export interface BorrowerHost {
  readonly network: Pick<ShardNetwork, 'siblings'>;
  /** It is null while this process takes no clients. */
  server(): ServerContext | null;
  routerFor(session: Session): SessionRouter;
}

/** The sockets that this process has borrowed; see `loan-protocol.ts`. */
export class SocketBorrower {
  readonly #host: BorrowerHost;
  readonly #clients = new Map<number, BorrowedClient>();
  /** The socket of the next `lend`. */
  #arrived: { readonly loan: number; readonly handle: object } | null = null;
  #ticks = 0;

  constructor(host: BorrowerHost) {
    this.#host = host;
  }

  received(message: LoanMessage, handle: object | undefined): void {
    if (message.type === 'socket') {
      this.#discardArrived();
      if (handle !== undefined) this.#arrived = { loan: message.loan, handle };
    } else if (message.type === 'lend') this.#borrow(message);
    else if (message.type === 'recall') this.#clients.get(message.loan)?.giveBack();
    else if (message.type === 'close') this.#clients.get(message.loan)?.session.abort();
  }

  /** The sessions have ended with their process. */
  lenderEnded(): void {
    this.#discardArrived();
    for (const { session } of this.#clients.values()) session.abort();
  }

  returnAll(): void {
    for (const client of this.#clients.values()) client.giveBack();
  }

  /** Call it ten times a second. */
  tick(): void {
    const context = this.#host.server();
    if (context === null || this.#clients.size === 0 || ++this.#ticks % reportTicks !== 0) return;
    // The clients of its own port come first, because they have no other place.
    let excess = -freePlacesOf(context);
    const idleSinceMs = context.clock.wallClock() - idleLoanMs;
    for (const client of this.#clients.values()) {
      if (excess-- > 0 || client.session.traffic.lastInputMs < idleSinceMs) client.giveBack();
    }
    const loans = Array.from(
      this.#clients,
      ([loan, { session }]) => [loan, session.traffic] as const,
    );
    this.#siblings.send(lender, { type: 'traffic', loans });
  }

  /** Without them, no message would have arrived. */
  get #siblings(): Siblings {
    return this.#host.network.siblings as Siblings;
  }

  #borrow(lend: Lend): void {
    const { loan, client } = lend;
    const siblings = this.#siblings;
    const handle = this.#arrived?.loan === loan ? this.#arrived.handle : null;
    const context = this.#host.server();
    const user = context?.access.find(client.userName);
    if (handle === null) {
      const failure = 'A socket has not reached its process, which may lack file descriptors';
      return siblings.send(lender, { type: 'declined', loan, failure });
    }
    const isAble = context?.persistence.loading === null && freePlacesOf(context) > 0;
    if (!isAble || user === undefined || describedUser(user) !== client.user) {
      this.#discardArrived();
      return siblings.send(lender, { type: 'declined', loan });
    }
    this.#arrived = null;
    const session = this.#sessionFor(context, lend, handle);
    Object.assign(session.attributes, client.attributes);
    Object.assign(session.traffic, client.traffic);
    session.reply.protocol = client.protocol;
    session.access.actAs(user);
    context.sessions.add(session);
    session.input.adopt(Buffer.from(lend.input));
    session.listen();
    session.input.process();
  }

  #sessionFor(context: ServerContext, { loan, client }: Lend, handle: object): Session {
    const siblings = this.#siblings;
    const { sockets } = siblings;
    const socket = sockets.open(handle);
    const end = (message: LoanMessage): void => {
      this.#clients.delete(loan);
      siblings.send(lender, message);
    };
    return new Session(context, new SocketConnection(socket, null), {
      borrowedId: client.id,
      destinationOf: (session) => {
        const router = this.#host.routerFor(session);
        const borrowed = new BorrowedClient(session, router.channels, {
          loan,
          socket,
          sockets,
          end,
        });
        this.#clients.set(loan, borrowed);
        router.mover = borrowed;
        return router;
      },
    });
  }

  #discardArrived(): void {
    if (this.#arrived !== null) this.#siblings.sockets.discard(this.#arrived.handle);
    this.#arrived = null;
  }
}

/** A borrowed socket takes a file descriptor, like a client of this process. */
function freePlacesOf({ sessions, settings }: ServerContext): number {
  return settings.maxclients - sessions.size - sessions.borrowedCount;
}
