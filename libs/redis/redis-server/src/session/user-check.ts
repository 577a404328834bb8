import { accessRevoked } from '@kiwi/state-machine';
import { clusterParameterOf } from '../parameters/redis-parameters.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { later } from './destination.ts';
import { catchesUpSoon, mayCatchUp, mayLag } from './lagging.ts';
import { notAMember } from './session-transactions.ts';
import type { Session } from './session.ts';

/**
 * How a command waits until its node has the present users:
 *
 * - `always`: it fails if no quorum answers.
 * - `briefly`: it then runs with the users of this node, because an operator or a subscriber needs
 *   it during an outage.
 */
type Patience = 'always' | 'briefly' | null;

/**
 * Data commands carry a stamp, which is checked where they run (`Revocations`). Logins and the
 * other commands that show or change something have none, so their node catches up first.
 */
export class UserCheck {
  readonly #session: Session;
  /** The client had sent this many bytes before the last wait of each kind began. */
  readonly #covered = { always: -1, briefly: -1 };
  #failure: string | null = null;
  /** The same for the last wait that has succeeded. */
  #caughtUp = -1;

  constructor(session: Session) {
    this.#session = session;
  }

  /** An error line, `later`, or null if the command may run. */
  check(command: RegisteredCommand, args: readonly string[]): string | typeof later | null {
    const session = this.#session;
    const { context, access, traffic, input } = session;
    const patience = this.#patienceOf(command, args);
    const position = traffic.bytesIn - input.unrunBytes;
    access.hasCaughtUp = position <= this.#caughtUp;
    // EXEC has a stamp.
    if (patience === null || session.transactions.isOpen) return null;
    if (command.publishes && patience === 'always' && isOutsider(context)) return notAMember;
    const isCovered = position <= this.#covered[patience];
    if (!isCovered && this.#mayWait(command, patience)) return this.#wait(patience);
    if (isCovered && patience === 'always' && this.#failure !== null) return this.#failure;
    return context.shards !== null && !command.noAuth && access.isOutdated ? accessRevoked : null;
  }

  #patienceOf(
    { name, info, session: own, publishes }: RegisteredCommand,
    args: readonly string[],
  ): Patience {
    const { access, context } = this.#session;
    if (name === 'hello' && !args.some((arg) => /^auth$/i.test(arg))) return null;
    if (info.group === 'pubsub') {
      if (name.endsWith('unsubscribe')) return null;
      // A round trip for each message would slow down all clusters that have no ACLs.
      if (!access.isPlainDefault) return publishes ? 'always' : 'briefly';
      return access.isProvisional ? 'briefly' : null;
    }
    if (own?.checksStamp === true && context.shards === null) return null;
    if (own?.usesData === true || own?.logged !== undefined) return 'always';
    const isForCluster = name.startsWith('config|') && name !== 'config|get';
    return isForCluster && args.some(isClusterParameter) ? 'always' : 'briefly';
  }

  #mayWait({ name }: RegisteredCommand, patience: NonNullable<Patience>): boolean {
    const { context, isProxy } = this.#session;
    // The client's own process has waited.
    if (isProxy || context.access.catchUp.isNeedless) return false;
    if (patience === 'always') return !isOutsider(context);
    // A list of users is worth the wait for an election.
    return name.startsWith('acl|') ? mayLag(context) : mayCatchUp(context);
  }

  #wait(patience: NonNullable<Patience>): typeof later {
    const session = this.#session;
    const { context, traffic } = session;
    const { bytesIn } = traffic;
    session.gate.barrier = 'laterReply';
    const outcome =
      patience === 'always'
        ? context.access.catchUp.run().then((failure) => (this.#failure = failure) === null)
        : catchesUpSoon(context);
    void outcome.then((hasCaughtUp) => {
      if (hasCaughtUp) this.#caughtUp = bytesIn;
      this.#covered[patience] = this.#covered.briefly = bytesIn;
      session.resume();
    });
    return later;
  }
}

/** It has no cluster to ask. */
function isOutsider({ shards, node }: Session['context']): boolean {
  return shards === null && !node.isMember;
}

function isClusterParameter(arg: string, at: number): boolean {
  return at >= 2 && (clusterParameterOf(arg) !== undefined || /^requirepass$/i.test(arg));
}
