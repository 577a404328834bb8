import { messageOf, pause } from '@kiwi/kernel';
import { untilAborted } from './abort.ts';
import { catchUp } from './catch-up.ts';
import { demand, ReplicaError } from './errors.ts';
import type { Parts } from './parts.ts';
import { dialBack } from './members/addresses.ts';
import { findNodeId, isChanging } from './members/member-list.ts';
import type { MemberReply, MemberRequest } from './members/member-messages.ts';
import { memberIdOf } from './members/node-id.ts';
import { waitFor } from './members/wait-for.ts';

const retryMs = 100;
const watchMs = 1000;

/** A running member's place in its cluster, and its requests to remove members. */
export class Membership {
  readonly #parts: Parts;
  #isLeaving = false;
  /** What the others last said to this member while it had no place among them. */
  #obstacle: string | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Resolves when this member has caught up and votes. */
  async takePlace(): Promise<void> {
    void this.#watch();
    await waitFor(this.#parts.settings, () => this.#obstacleToServing());
  }

  async remove(id: string, signal: AbortSignal | undefined): Promise<void> {
    const { settings, node } = this.#parts;
    if (id === settings.id) return this.leave(signal);
    await catchUp(this.#parts, signal);
    const nodeId = findNodeId(node.status, id);
    demand(nodeId !== undefined, `${id} is not a member`);
    await this.#remove(nodeId, signal);
  }

  async leave(signal: AbortSignal | undefined): Promise<void> {
    const { life, identity } = this.#parts;
    life.assertOpen();
    const wasLeaving = this.#isLeaving;
    this.#isLeaving = true;
    await this.#remove(identity.nodeId, signal).catch((error: ReplicaError) => {
      // After an unknown outcome, the removal may still come, and is then no failure.
      if (error.code === 'REPLICA_REFUSED') this.#isLeaving = wasLeaving;
      throw error;
    });
    await life.stop(null);
  }

  get #ownRecord() {
    const { node, identity, settings } = this.#parts;
    const { members } = node.membership;
    return members.find(
      ({ id, address }) => id === identity.nodeId && address === settings.address,
    );
  }

  async #obstacleToServing(): Promise<string | null> {
    const { node, life, settings } = this.#parts;
    const timeoutMs = Math.max(watchMs, settings.electionTimeoutMs);
    const lag = await catchUp(this.#parts, undefined, timeoutMs).then(() => null, messageOf);
    life.assertOpen();
    if (lag === null && !isChanging(node.status) && this.#ownRecord?.role === 'voter') return null;
    return this.#obstacle ?? lag ?? 'it has no vote yet';
  }

  /** No leader contacts a member that has moved or was removed, so such a member must ask. */
  async #watch(): Promise<void> {
    const { node, identity, settings, life } = this.#parts;
    for (;;) {
      await pause(settings.world.clock, watchMs, life.signal);
      if (life.signal.aborted) return;
      dialBack(this.#parts.transport);
      const hasPlace = node.leader !== null && this.#ownRecord !== undefined;
      const request = { type: 'return', ...identity, address: settings.address } as const;
      const reply = hasPlace ? null : await this.#ask(request);
      this.#obstacle = reply?.type === 'later' ? reply.reason : null;
      if (reply?.type !== 'removed') continue;
      const text = `${reply.reason}; it can join again from an empty directory`;
      void life.stop(this.#isLeaving ? null : new ReplicaError('REPLICA_REMOVED', text));
    }
  }

  #ask(request: MemberRequest): Promise<MemberReply> {
    const { node, calls, settings, identity } = this.#parts;
    const others = node.membership.members.filter(({ id }) => id !== identity.nodeId);
    const addresses = [settings, ...others].map(({ address }) => address);
    return calls.ask([...addresses, ...settings.seeds], request);
  }

  async #remove(nodeId: string, signal: AbortSignal | undefined): Promise<void> {
    const { identity, settings, life } = this.#parts;
    const { clock } = settings.world;
    const unknown = (reason: string, options?: { cause: unknown }) => {
      const text = `${memberIdOf(nodeId)} may still be a member (${reason})`;
      return new ReplicaError('REPLICA_UNKNOWN_OUTCOME', text, options);
    };
    const wait = <T>(work: Promise<T>) =>
      untilAborted(work, signal, ({ reason: cause }) => unknown('the call was aborted', { cause }));
    for (const deadlineMs = clock.now() + settings.timeoutMs; ; await wait(pause(clock, retryMs))) {
      const isLastAttempt = life.signal.aborted;
      const reply = await wait(this.#ask({ type: 'remove', ...identity, nodeId }));
      if (reply.type === 'done') return;
      if (reply.type !== 'later') throw new ReplicaError('REPLICA_REFUSED', reply.reason);
      if (clock.now() >= deadlineMs || isLastAttempt) throw unknown(reply.reason);
    }
  }
}
