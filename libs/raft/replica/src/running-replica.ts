import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, realClock, withTimeout } from '@kiwi/kernel';
import { systemClock } from '@kiwi/raft-core';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { demand, demandOnly, ReplicaError } from './errors.ts';
import { Intake } from './intake.ts';
import { Leadership } from './leadership.ts';
import { checkCommand } from './machine/machine.ts';
import { isWellFormed } from './machine/value-tree.ts';
import type { Identity } from './members/directory.ts';
import type { MemberCalls } from './members/member-calls.ts';
import type { MemberReply, MemberRequest } from './members/member-messages.ts';
import { memberIdOf } from './members/node-id.ts';
import { waitFor } from './members/wait-for.ts';
import type { Settings } from './options.ts';
import { Outbox } from './outbox.ts';
import type { ReadOptions, Replica, ReplicaMember, SubmitOptions } from './replica.ts';
import { stampBatch } from './state/batch.ts';
import type { RequestName } from './state/batch.ts';
import type { ReplicatedState } from './state/replicated-state.ts';

interface Parts {
  readonly settings: Settings;
  readonly identity: Identity;
  readonly state: ReplicatedState;
  readonly node: RaftNode;
  readonly transport: GrpcTransport;
  readonly calls: MemberCalls;
  /** Closes what the node does not own. */
  readonly release: () => Promise<void>;
}

/** The kind of peer message that carries a batch to the leader. */
const batchKind = 1;
const retryMs = 25;
const watchMs = 1000;

export class RunningReplica implements Replica<unknown, unknown, unknown> {
  readonly closed: Promise<void>;
  readonly #parts: Parts;
  readonly #outbox: Outbox;
  readonly #leadership = new Leadership();
  #stopping: Promise<void> | null = null;
  #settleClosed!: (failure: Error | null) => void;
  #failure: Error | null = null;
  #isReady = false;
  #isLeaving = false;
  /** What the others last said to this member while it had no place among them. */
  #obstacle: string | null = null;

  private constructor(parts: Parts) {
    const { settings, state, node, transport } = (this.#parts = parts);
    this.closed = new Promise((resolve, reject) => {
      this.#settleClosed = (failure) => (failure === null ? resolve() : reject(failure));
    });
    const session = randomBytes(12).toString('base64');
    const outbox = (this.#outbox = new Outbox({
      ...{ session, timeoutMs: settings.timeoutMs, clock: systemClock },
      appliedIndex: () => state.index,
      isLeader: () => node.role === 'leader',
      send: (data) => this.#send(data),
      decodeResult: state.resultCodec.decode,
    }));
    state.listener = {
      session,
      answered: (number, answers) => outbox.answered(number, answers),
      overtaken: (number) => outbox.overtaken(number),
      failed: (error) => void this.#stop(error),
    };
    const intake = new Intake((data) => this.#offer(data));
    transport.onPeerMessage((from, kind, data) => {
      if (kind !== batchKind || !node.listensTo(from)) return;
      node.peerAwaits(from);
      try {
        intake.receive(from, data, node.term);
      } catch (error) {
        settings.warn(`it refuses commands of ${memberIdOf(from)}: ${messageOf(error)}`);
      }
    });
    node.on('leader', () => outbox.leaderChanged());
    node.on('role', ({ role }) => this.#leadership.set(role === 'leader' && !this.#stopping));
    node.on('suspended', ({ error }) => {
      this.#leadership.set(false);
      settings.warn(`it pauses, because ${error.message}`);
    });
    node.on('failed', ({ error: cause }) => {
      void this.#stop(new ReplicaError('REPLICA_FAILED', cause.message, { cause }));
    });
  }

  static async start(parts: Parts): Promise<RunningReplica> {
    const replica = new RunningReplica(parts);
    try {
      await parts.node.start();
      void replica.#watchMembership();
      await waitFor(parts.settings, () => replica.#obstacleToServing());
      replica.#assertOpen();
      replica.#isReady = true;
      return replica;
    } catch (error) {
      await replica.close();
      throw error;
    }
  }

  get leader(): string | null {
    const { leader } = this.#parts.node;
    return leader === null || this.#stopping !== null ? null : memberIdOf(leader);
  }

  get members(): ReplicaMember[] {
    const { members } = this.#parts.node.membership;
    return members.map(({ id, address, role }) => ({ id: memberIdOf(id), address, role }));
  }

  readonly submit = (command: unknown, options?: SubmitOptions): Promise<unknown> => {
    const { settings, state } = this.#parts;
    demand(!state.isApplying, 'apply must not submit, because every member would do so');
    return new Promise((resolve, reject) => {
      this.#assertOpen();
      const name = options === undefined ? null : nameOf(options, settings.requestIdMs);
      const { machine } = settings;
      const bytes = state.commandCodec.encode(command);
      // A command that the user's codec cannot read would stop every member.
      checkCommand(machine, machine.codecs?.command ? state.commandCodec.decode(bytes) : command);
      this.#outbox.add(bytes, name, { resolve, reject });
    });
  };

  readonly read = async <Answer>(
    query: (state: unknown) => Answer,
    options: ReadOptions = {},
  ): Promise<Awaited<Answer>> => {
    const { settings, state } = this.#parts;
    demand(typeof query === 'function', 'read needs a function, such as (state) => state.count');
    demand(!state.isApplying, 'apply must not call read; it has the state as its argument');
    demandOnly('the options of read', options, ['consistency']);
    const { consistency = 'linearizable' } = options;
    demand(/^(linearizable|local)$/.test(consistency), 'consistency is linearizable or local');
    if (consistency !== 'local') await this.#catchUp();
    this.#assertOpen();
    return await (state.read(query, settings.timeoutMs) as Answer);
  };

  readonly whileLeading = (task: (signal: AbortSignal) => unknown): (() => void) => {
    demand(typeof task === 'function', 'whileLeading needs a function');
    return this.#leadership.add(task);
  };

  readonly remove = async (id: string): Promise<void> => {
    const { settings, node } = this.#parts;
    if (id === settings.id) return this.leave();
    await this.#catchUp();
    const member = node.membership.members.find((it) => memberIdOf(it.id) === id);
    demand(member !== undefined, `${id} is not a member`);
    await this.#remove(member.id);
  };

  readonly leave = async (): Promise<void> => {
    this.#assertOpen();
    this.#isLeaving = true;
    try {
      await this.#remove(this.#parts.identity.nodeId);
      await this.close();
    } finally {
      this.#isLeaving = false;
    }
  };

  readonly close = (): Promise<void> => this.#stop(null);

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #send(data: Buffer): boolean {
    const { node, transport } = this.#parts;
    if (node.role === 'leader') return this.#offer(data);
    return node.leader !== null && transport.sendPeer(node.leader, batchKind, data);
  }

  #offer(data: Buffer): boolean {
    return this.#parts.node.offer([stampBatch(data, Date.now(), performance.now())]) === 'accepted';
  }

  /** Waits until this member has applied everything that was acknowledged before. */
  async #catchUp(timeoutMs = this.#parts.settings.timeoutMs): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    for (let cause: unknown; ; await sleep(retryMs)) {
      this.#assertOpen();
      const leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) {
        const text = `this member has not caught up with a leader within ${timeoutMs} ms`;
        throw new ReplicaError('REPLICA_UNAVAILABLE', text, { cause });
      }
      try {
        return void (await withTimeout(realClock, leftMs, this.#parts.node.readIndex()));
      } catch (error) {
        cause = error;
      }
    }
  }

  get #ownRecord() {
    const { node, identity, settings } = this.#parts;
    const { members } = node.membership;
    return members.find(
      ({ id, address }) => id === identity.nodeId && address === settings.address,
    );
  }

  async #obstacleToServing(): Promise<string | null> {
    const lag = await this.#catchUp(watchMs).then(() => null, messageOf);
    this.#assertOpen();
    const { membership, isMembershipPending } = this.#parts.node.status;
    const isSettled = !isMembershipPending && membership.outgoing.length === 0;
    if (lag === null && isSettled && this.#ownRecord?.role === 'voter') return null;
    return this.#obstacle ?? lag ?? 'it has no vote yet';
  }

  /** No leader contacts a member that has moved or was removed, so such a member must ask. */
  async #watchMembership(): Promise<void> {
    const { node, identity, settings } = this.#parts;
    for (;;) {
      await sleep(watchMs, null, { ref: false });
      if (this.#stopping !== null) return;
      const hasPlace = node.leader !== null && this.#ownRecord !== undefined;
      const request = { type: 'return', ...identity, address: settings.address } as const;
      const reply = hasPlace ? null : await this.#ask(request);
      this.#obstacle = reply?.type === 'later' ? reply.reason : null;
      if (reply?.type !== 'removed' || this.#isLeaving) continue;
      const text = `${reply.reason}; it can join again from an empty directory`;
      void this.#stop(new ReplicaError('REPLICA_REMOVED', text));
    }
  }

  #ask(request: MemberRequest): Promise<MemberReply> {
    const { node, calls, settings, identity } = this.#parts;
    const others = node.membership.members.filter(({ id }) => id !== identity.nodeId);
    const addresses = [settings, ...others].map(({ address }) => address);
    return calls.ask([...addresses, ...settings.seeds], request);
  }

  async #remove(nodeId: string): Promise<void> {
    const { identity, settings } = this.#parts;
    for (const deadlineMs = performance.now() + settings.timeoutMs; ; await sleep(4 * retryMs)) {
      const reply = await this.#ask({ type: 'remove', ...identity, nodeId });
      if (reply.type === 'done') return;
      if (reply.type !== 'later') throw new ReplicaError('REPLICA_REFUSED', reply.reason);
      if (performance.now() < deadlineMs && this.#stopping === null) continue;
      const text = `${memberIdOf(nodeId)} may still be a member (${reply.reason})`;
      throw new ReplicaError('REPLICA_UNKNOWN_OUTCOME', text);
    }
  }

  #assertOpen(): void {
    if (this.#stopping === null) return;
    throw this.#failure ?? new ReplicaError('REPLICA_CLOSED', 'the replica is closed');
  }

  #stop(failure: Error | null): Promise<void> {
    if (this.#stopping !== null) return this.#stopping;
    const { node, release } = this.#parts;
    this.#failure = failure;
    this.#stopping = node.stop().finally(release);
    // Until the replica is ready, `openReplica` reports its failure.
    const settle = (error: Error | null) => this.#settleClosed(this.#isReady ? error : null);
    this.#stopping.then(() => settle(failure), settle);
    this.#outbox.close(failure?.message ?? 'the replica was closed');
    this.#leadership.set(false);
    return this.#stopping;
  }
}

function nameOf(options: SubmitOptions, keepMs: number): RequestName | null {
  demandOnly('the options of submit', options, ['requestId', 'since']);
  const { requestId: id, since } = options;
  if (id === undefined && since === undefined) return null;
  demand(
    typeof id === 'string' && id !== '' && id.length <= 256 && isWellFormed(id),
    'requestId must be a string of 1 to 256 characters',
  );
  demand(since === undefined || Number.isFinite(since), 'since must be a Unix time in ms');
  return [id, keepMs, since ?? null];
}
