import { empty, integer, message, repeated, rpc, text } from '@kiwi/rpc';
import { revocationsCopyFrame } from '@kiwi/state-machine';
import type { Revocation, StoredRevocations } from '@kiwi/state-machine';
import type { CopiedKind, CopyingNode } from './shard-copies.ts';
import { checkTakesCopies } from './shard-copies.ts';

export const storedRevocations = message<StoredRevocations>({
  version: integer,
  floor: integer,
  users: repeated(
    message<Revocation>({ name: text, rights: integer, login: integer, deletion: integer }),
  ),
});

/** A shard answers with the version of the revocations in its log. */
const revocationsVersion = rpc('revocationsVersion', empty, integer);
/** A shard logs the revocations, unless it has later ones. */
const copyRevocations = rpc('copyRevocations', storedRevocations, empty);

export const revocationsKind = 'revocations';

interface UsersOfProcess {
  readonly revocations: { readonly version: number };
  refresh(): Promise<string | null>;
}

/** Copies the revocations, by which each shard refuses the commands of a process that lags. */
export class RevocationCopies implements CopiedKind {
  readonly name = revocationsKind;
  readonly #node: CopyingNode;
  readonly #users: UsersOfProcess;
  #isComparing = false;

  constructor(node: CopyingNode, users: UsersOfProcess) {
    this.#node = node;
    this.#users = users;
    node.peers.serve(revocationsVersion, () => this.version());
    node.peers.serve(copyRevocations, (copy) => this.#adopt(copy));
  }

  version(): number {
    return this.#node.coordinator.stateMachine.revocations.sharedVersion;
  }

  async give(shard: number): Promise<void> {
    const { peers, coordinator } = this.#node;
    const version = this.version();
    if (version === 0 || (await peers.callLeader(shard, revocationsVersion, null)) >= version)
      return;
    const copy = coordinator.stateMachine.revocations.stored();
    if (copy !== null) await peers.callLeader(shard, copyRevocations, copy);
  }

  /** Call it ten times a second. */
  tick(): void {
    if (this.#isComparing || this.version() <= this.#users.revocations.version) return;
    this.#isComparing = true;
    void this.#compare()
      .catch(() => undefined)
      .then(() => (this.#isComparing = false));
  }

  /**
   * The log of this process is ahead of its users, so it fetches them. After a restore or a
   * recovery, shard 0 may lack that version too. It then gets the list, or this shard would refuse
   * the listed users for good.
   */
  async #compare(): Promise<void> {
    const { coordinator, index } = this.#node;
    const version = this.version();
    const failure = await this.#users.refresh();
    const isLost = failure === null && this.#users.revocations.version < version;
    if (isLost && index > 0 && coordinator.isLeader) await this.give(0);
  }

  async #adopt(copy: StoredRevocations): Promise<null> {
    const { coordinator } = this.#node;
    checkTakesCopies(coordinator);
    if (!coordinator.stateMachine.revocations.isReplicated)
      throw new Error('it has not enabled its features yet');
    await coordinator.commit(revocationsCopyFrame.of({ copy }));
    return null;
  }
}
