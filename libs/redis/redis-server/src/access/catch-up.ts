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

/**
 * Brings this node up to date with the cluster's users. It may lag behind other nodes, above all
 * when it has just started.
 */
export class CatchUp {
  /** Whether this node has caught up since its start. */
  isDone = false;
  #isRunning = false;
  readonly #read: () => Promise<string | null>;
  readonly #isPossible: () => boolean;
  readonly #onDone: () => void;

  /**
   * @param read resolves with null when this node has the present users, or with an error line
   * @param isPossible whether the node is a member and has loaded its data
   * @param onDone called once
   */
  constructor(read: () => Promise<string | null>, isPossible: () => boolean, onDone: () => void) {
    this.#read = read;
    this.#isPossible = isPossible;
    this.#onDone = onDone;
  }

  /** Catches up after the start, if that is possible by now. */
  begin(): void {
    if (this.isDone || this.#isRunning || !this.#isPossible()) return;
    this.#isRunning = true;
    void this.run().then(() => (this.#isRunning = false));
  }

  /**
   * Resolves with null when this node knows every user that was there at the time of this call, or
   * with an error line.
   */
  async run(): Promise<string | null> {
    const failure = await this.#read();
    if (failure === null && !this.isDone) {
      this.isDone = true;
      this.#onDone();
    }
    return failure;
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
