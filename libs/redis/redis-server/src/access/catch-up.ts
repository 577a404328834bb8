import type { StoredUser } from '@kiwi/access-control';
import type { Coordinator, CoordinatorClient } from '@kiwi/coordinator';
import { encodeCommand, NullReply } from '@kiwi/resp-protocol';

/** Resolves with null when this node has applied all writes up to now, or with an error line. */
export function reachReadPoint(
  coordinator: Pick<Coordinator, 'transaction'>,
): Promise<string | null> {
  return new Promise((resolve) => {
    // It reads nothing, which takes a read index all the same.
    coordinator.transaction(new OwnRequest(resolve), { steps: [], watcher: null });
  });
}

/** A login that this node has accepted by its own users, which may be outdated. */
interface ProvisionalLogin {
  /** The node now has the users of some moment after the login. */
  caughtUp(): void;
}

interface CatchUpHost {
  /** Resolves with null when this node has the present users, or with an error line. */
  read(): Promise<string | null>;
  /** Whether the node is a member and has loaded its data. */
  isPossible(): boolean;
  /** Whether no other process can acknowledge a change of users. */
  isAlone(): boolean;
  readonly atEndOfTurn: (task: () => void) => void;
}

/**
 * Brings this node up to date with the cluster's users. It may lag behind other nodes, above all
 * when it has just started.
 */
export class CatchUp {
  /** Whether this node has caught up since its start. */
  isDone = false;
  #isRunning = false;
  readonly #host: CatchUpHost;
  /** Each has a new object for each login, so that no earlier read confirms it. */
  readonly #logins = new Map<ProvisionalLogin, object>();
  /** The calls of one turn share a read. */
  #next: Promise<string | null> | null = null;

  constructor(host: CatchUpHost) {
    this.#host = host;
  }

  /** Whether this node has every acknowledged change of users without asking. */
  get isNeedless(): boolean {
    return this.isDone && this.#host.isAlone();
  }

  /** Tells the login when the node has caught up. No command waits for that. */
  confirm(login: ProvisionalLogin): void {
    this.#logins.set(login, {});
    this.begin();
  }

  forget(login: ProvisionalLogin): void {
    this.#logins.delete(login);
  }

  /** Catches up after the start and for provisional logins, if that is possible by now. */
  begin(): void {
    const isWanted = !this.isDone || this.#logins.size > 0;
    if (!isWanted || this.#isRunning || !this.#host.isPossible()) return;
    this.#isRunning = true;
    void this.run().then((failure) => {
      this.#isRunning = false;
      if (failure === null) this.begin();
    });
  }

  /**
   * Resolves with null when this node knows every user that was there at the time of this call, or
   * with an error line.
   */
  run(): Promise<string | null> {
    return (this.#next ??= new Promise((resolve) => {
      this.#host.atEndOfTurn(() => resolve(this.#read()));
    }));
  }

  async #read(): Promise<string | null> {
    this.#next = null;
    const logins = [...this.#logins];
    const failure = await this.#host.read();
    if (failure !== null) return failure;
    this.isDone = true;
    for (const [login, mark] of logins) {
      if (this.#logins.get(login) !== mark) continue;
      this.#logins.delete(login);
      login.caughtUp();
    }
    return null;
  }
}

/** Notes whether a request succeeded. */
class Outcome extends NullReply {
  failure: string | null = null;

  override error(line = ''): void {
    this.failure = line;
  }
  mark(): number {
    return 0;
  }
  rewind(): void {
    this.failure = null;
  }
}

/** The client of one request that the node makes itself. */
export class OwnRequest implements CoordinatorClient {
  readonly reply = new Outcome();
  pending = 0;
  pendingInLog = 0;
  settling = false;
  readonly #done: (failure: string | null) => void;

  /** @param done gets null, or an error line */
  constructor(done: (failure: string | null) => void) {
    this.#done = done;
  }

  settled(): void {
    if (this.pending === 0) this.#done(this.reply.failure);
  }
}

/** Writes configured users into the log of a member; see `ClusterUsers.adopt`. */
export function adoptUsers(
  coordinator: Coordinator,
  users: readonly StoredUser[],
  replaces: boolean,
): Promise<string | null> {
  const { userCommands } = coordinator.stateMachine;
  const command = replaces ? userCommands.replaceUsers : userCommands.adoptUsers;
  const args = ['ACL', replaces ? 'REPLACE' : 'ADOPT', JSON.stringify(users)];
  const frame = encodeCommand(args);
  return new Promise((resolve) => {
    coordinator.write(new OwnRequest(resolve), command, args, 0, frame, 0, frame.length);
  });
}
