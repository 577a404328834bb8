import { onAbort, signalOf } from './abort.ts';
import { Agreement } from './agreement/agreement.ts';
import { demand, ReplicaError } from './errors.ts';
import { watchForks } from './forks.ts';
import { Health } from './health.ts';
import { Leadership } from './leadership.ts';
import { Membership } from './membership.ts';
import { listMembers } from './members/member-list.ts';
import { memberIdOf } from './members/node-id.ts';
import type { Parts } from './parts.ts';
import { Reads } from './reads.ts';
import { backUp } from './recovery/backup.ts';
import type { Replica, ReplicaMember } from './replica.ts';
import { Writes } from './writes.ts';

type Calls = Replica<unknown, unknown, unknown>;

/** Connects the components of a member. Its calls are bound, so a program may pass them on. */
export class RunningReplica implements Calls {
  readonly closed: Promise<void>;
  readonly #parts: Parts;
  readonly #writes: Writes;
  readonly #reads: Reads;
  readonly #health: Health;
  readonly #agreement: Agreement;
  readonly #membership: Membership;
  readonly #leadership: Leadership;

  private constructor(parts: Parts) {
    const { settings, state, node, life } = (this.#parts = parts);
    this.closed = life.closed;
    const { session, outbox } = (this.#writes = new Writes(parts));
    this.#reads = new Reads(parts);
    this.#health = new Health(parts);
    this.#agreement = new Agreement(parts, this.#writes);
    this.#membership = new Membership(parts);
    this.#leadership = new Leadership(settings.world.clock, settings.warn);
    state.listen({
      session,
      answered: (number, answers) => outbox.answered(number, answers),
      overtaken: (number) => outbox.overtaken(number),
      changed: () => this.#reads.changed(),
      failed: (error) => void life.stop(error),
    });
    onAbort(life.signal, () => this.#leadership.set(false));
    watchForks(parts);
    node.on('role', ({ role }) => this.#leadership.set(role === 'leader' && !life.signal.aborted));
    node.on('suspended', ({ error }) => {
      this.#leadership.set(false);
      settings.warn(`it pauses, because ${error.message}`);
    });
    node.on('failed', ({ error: cause }) => {
      void life.stop(new ReplicaError('REPLICA_FAILED', cause.message, { cause }));
    });
  }

  static async start(parts: Parts): Promise<RunningReplica> {
    const replica = new RunningReplica(parts);
    try {
      await parts.node.start();
      await replica.#membership.takePlace();
      await replica.#agreement.settle();
      parts.life.assertOpen();
      parts.life.isReady = true;
      return replica;
    } catch (error) {
      await replica.close();
      throw error;
    }
  }

  get leader(): string | null {
    const { node, life } = this.#parts;
    return node.leader === null || life.signal.aborted ? null : memberIdOf(node.leader);
  }

  get members(): ReplicaMember[] {
    const members = listMembers(this.#parts.node.membership);
    return members.map(({ id, address, role }) => ({ id: memberIdOf(id), address, role }));
  }

  get version(): number {
    return this.#parts.state.version;
  }

  get divergence(): Calls['divergence'] {
    return this.#agreement.divergence;
  }

  readonly submit: Calls['submit'] = (command, options) => this.#writes.submit(command, options);

  readonly read: Calls['read'] = (query, options) => this.#reads.read(query, options);

  readonly watch: Calls['watch'] = (query, options) => this.#reads.watch(query, options);

  readonly whileLeading: Calls['whileLeading'] = (task) => {
    demand(typeof task === 'function', 'whileLeading needs a function');
    return this.#leadership.add(task);
  };

  readonly status: Calls['status'] = async (options = {}) =>
    this.#health.status(signalOf('status', options));

  readonly backup: Calls['backup'] = async (file, options = {}) =>
    backUp(this.#parts, file, signalOf('backup', options));

  readonly remove: Calls['remove'] = async (id, options) =>
    this.#membership.remove(id, signalOf('remove', { signal: options?.signal }));

  /** As a callback, such as for SIGTERM, this and `remove` get arguments that are no options. */
  readonly leave: Calls['leave'] = async (options) =>
    this.#membership.leave(signalOf('leave', { signal: options?.signal }));

  readonly close = (): Promise<void> => this.#parts.life.stop(null);

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
