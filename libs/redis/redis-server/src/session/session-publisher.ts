import { Publisher } from '../pubsub/order/publisher.ts';
import { labelRoute } from '../pubsub/order/stamp.ts';
import { runsScript } from './command-traits.ts';
import type { CommandTraits } from './command-traits.ts';
import type { Services } from './server-context.ts';

interface PublishingClient {
  readonly context: Services<'random' | 'pubsub'>;
  readonly pendingInLog: number;
  readonly unanswered: number;
  readonly turnBacks: object | null;
  readonly destination: { holdUntilAnswered(): void };
  readonly transactions: {
    readonly isOpen: boolean;
    readonly queued: { readonly commands: readonly { readonly command: CommandTraits }[] } | null;
  };
}

/**
 * Keeps the messages of a connection in order when it mixes plain PUBLISH with transactions and
 * scripts. Their entry must name the position of the PUBLISH before them, which is only known once
 * that has run.
 */
export class SessionPublisher extends Publisher {
  /** Whether a plain PUBLISH may still wait for its turn, or for the reply of another process. */
  isPlainDue = false;
  /** Whether a transaction or script has ever had to wait for a plain PUBLISH. */
  #hasWaited = false;
  protected readonly session: PublishingClient;

  constructor(session: PublishingClient) {
    super(() => labelRoute(session.context.random.bytes(9).toString('base64url')));
    this.session = session;
  }

  /** The `after` and `label` of its next messages in the log of this process, or an empty text. */
  get afterInLog(): string {
    const { label } = this;
    if (this.version === 0 && label === '') return '';
    return `${this.before(this.session.context.pubsub.logRoute)} ${label}`;
  }

  /**
   * Whether a plain PUBLISH should go through the log. It waits for an entry anyway, and there it
   * does not stop the pipeline at the next script. With shards, it could overtake an earlier write
   * that is sent again because its slot moves.
   */
  get prefersLog(): boolean {
    const { pendingInLog, transactions, turnBacks } = this.session;
    if (turnBacks !== null) return false;
    return this.#hasWaited && pendingInLog > 0 && !this.isPlainDue && !transactions.isOpen;
  }

  delivered(route: string, position: number): void {
    this.published(route, position);
  }

  /** Call it for each PUBLISH that is queued, or is dispatched without the log. */
  dispatched(isHere: boolean): void {
    const { unanswered, transactions } = this.session;
    this.version ||= 1;
    if (!transactions.isOpen) this.isPlainDue = unanswered > 0 || !isHere;
  }

  /** While `isPlainDue`: sets the session's barrier if the command must come again later. */
  holds(command: CommandTraits): boolean {
    const session = this.session;
    this.isPlainDue = session.unanswered > 0;
    if (!this.isPlainDue || !this.#mayPublishInLog(command)) return false;
    this.#hasWaited = true;
    session.destination.holdUntilAnswered();
    return true;
  }

  #mayPublishInLog(command: CommandTraits): boolean {
    const { queued } = this.session.transactions;
    if (queued === null) return runsScript(command);
    if (command.info.name !== 'exec') return false;
    return queued.commands.some((one) => one.command.publishes || runsScript(one.command));
  }
}
