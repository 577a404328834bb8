import type { ClusterRequest, NodeIdentity } from '@kiwi/admin-api';
import type { LastAddress } from '@kiwi/data-directory';
import type { Cancel, Logger, Timers } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import type { ClusterView } from '../cluster-view.ts';

/** Delay between two checks. It doubles up to the maximum while there is no leader. */
const checkMinMs = 1_000;
const checkMaxMs = 8_000;

/** A member and its new address. */
interface Move {
  readonly id: string;
  readonly address: string;
}

export interface ReturningMemberOptions {
  readonly raft: Pick<RaftNode, 'changeMembership'> & {
    readonly status: Pick<RaftNode['status'], 'id' | 'leader' | 'commitIndex'>;
  };
  readonly remote: {
    identify(address: string): Promise<NodeIdentity>;
    ask(address: string, request: ClusterRequest): Promise<unknown>;
  };
  readonly transport: Pick<GrpcTransport, 'announcedAddressOf' | 'alsoDial' | 'clusterId'> & {
    readonly status: Pick<GrpcTransport['status'], 'peers'>;
  };
  readonly view: ClusterView;
  readonly lastAddress: LastAddress;
  /** Addresses where other members may be found, in addition to those in the log. */
  readonly seeds: () => Promise<readonly string[]>;
  readonly logger: Logger;
  readonly clock: Timers;
}

/**
 * Helps a member that no leader contacts. The others may know it by an old address, or may have
 * removed it while it was away. Then no leader contacts it, so it must ask them.
 *
 * Only a majority can change an address in the log. If that has moved, the members first find each
 * other through their seeds and elect a leader. Then each of them asks it to record its address.
 */
export class ReturningMember {
  readonly #options: ReturningMemberOptions;
  #cancelCheck: Cancel | null = null;
  #isStopped = false;
  #lastRefusal = '';

  constructor(options: ReturningMemberOptions) {
    this.#options = options;
  }

  start(waitMs = checkMinMs): void {
    if (this.#isStopped) return;
    this.#cancelCheck = this.#options.clock.schedule(waitMs, () => {
      void this.check().then((isSettled) =>
        this.start(isSettled ? checkMinMs : Math.min(2 * waitMs, checkMaxMs)),
      );
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelCheck?.();
  }

  /** Finds the cause and corrects it if possible. Returns true when there is no problem. */
  async check(): Promise<boolean> {
    const { raft, view, lastAddress } = this.#options;
    const { id, address } = view.self;
    const { leader } = raft.status;
    try {
      if (leader === null) {
        await this.#findMovedPeers();
        await this.#askOthers();
        return false;
      }
      view.leaderHeard();
      const link = this.#options.transport.status.peers.find((peer) => peer.id === leader);
      // The leader's new address may be in an entry that it sends only after an answer.
      if (link?.state === 'disconnected') await this.#findMovedPeers();
      const isRecorded = view.find(String(id))?.address === address;
      const isLeading = leader === raft.status.id;
      const hasMoved = (lastAddress.address ?? address) !== address;
      if (isRecorded && !hasMoved) await lastAddress.note(address);
      else if (isLeading) await this.#tellLeader(address);
      else if (hasMoved && link?.state === 'connected') await this.#tellLeader(link.address);
      return true;
    } catch (error) {
      this.#warn(error as Error);
      return false;
    }
  }

  /** Tells the transport where the peers answer that it cannot reach. */
  async #findMovedPeers(): Promise<void> {
    const { transport, view, seeds } = this.#options;
    const lost = transport.status.peers.filter(({ state }) => state !== 'connected');
    if (lost.length === 0) return;
    const configured = await seeds();
    const announced = lost.flatMap(({ id }) => transport.announcedAddressOf(id) ?? []);
    const probe = async (address: string) => {
      const identity = await this.#tryIdentify(address);
      // A node that has lost its data has lost its votes, too.
      if (!identity?.members.some(({ nodeId }) => nodeId === view.self.id)) return;
      const own = identity.members.find(({ nodeId }) => nodeId === identity.nodeId);
      const peer = String(identity.nodeId);
      // The configuration may give a peer another address on purpose, as behind a proxy. But once
      // the log records the addresses, they hold for all members, also for one that lacks the log.
      const isConfigured = configured.includes(view.find(peer)?.address ?? '');
      const isOnPurpose = isConfigured && identity.recordsAddresses !== true;
      if (isOnPurpose && own?.address === address && !configured.includes(address)) return;
      if (lost.some(({ id }) => id === peer)) transport.alsoDial(peer, address);
    };
    await Promise.all(Array.from(new Set([...configured, ...announced]), probe));
  }

  async #askOthers(): Promise<void> {
    const { view, lastAddress, logger } = this.#options;
    const { id, address } = view.self;
    const leader = await this.#findLeader();
    if (leader === null || this.#isOtherGroup(leader.identity)) return;
    const known = leader.identity.members.find(({ nodeId }) => nodeId === id);
    if (known === undefined) {
      if (view.isMember) {
        view.markRemoved();
        logger.error('member_removed', { nodeId: id, reason: view.absence });
      }
    } else if (known.address !== address && lastAddress.address !== address) {
      await this.#askToBeMoved(leader.address);
    }
  }

  /** While a shard's group is being founded, a retired one may still answer at its addresses. */
  #isOtherGroup({ members }: NodeIdentity): boolean {
    const { raft, view } = this.#options;
    const isNonMember = ({ nodeId }: { nodeId: number }) => view.find(String(nodeId)) === null;
    return raft.status.commitIndex === 0 && members.every(isNonMember);
  }

  /** The leader that any of the others follows, if it answers. */
  async #findLeader(): Promise<{ address: string; identity: NodeIdentity } | null> {
    const { view, seeds } = this.#options;
    const members = view.members.filter(({ id }) => id !== view.self.id);
    const addresses = new Set([...members.map(({ address }) => address), ...(await seeds())]);
    const answers = await Promise.all(Array.from(addresses, (one) => this.#tryIdentify(one)));
    for (const answer of answers) {
      const leader = answer?.members.find(({ isLeader }) => isLeader);
      if (leader === undefined) continue;
      const identity = await this.#tryIdentify(leader.address);
      const isLeading = identity?.members.some(({ isLeader, isSelf }) => isLeader && isSelf);
      if (identity !== null && isLeading === true) return { address: leader.address, identity };
    }
    return null;
  }

  /**
   * Until the members first change, each node takes their addresses from its own configuration. So
   * this node and even the leader may have the new address while another member has not.
   */
  async #tellLeader(leader: string): Promise<void> {
    const { raft, remote, view, lastAddress } = this.#options;
    const { id, address } = view.self;
    const knows = ({ members }: NodeIdentity): boolean =>
      members.some((one) => one.nodeId === id && one.address === address);
    const isRecorded = view.find(String(id))?.address === address;
    // A request would be refused if this node listens on all interfaces, and so at its old address.
    if (!isRecorded && view.members.length === 1) return this.#recordItself(address);
    if (!isRecorded) return this.#askToBeMoved(leader);
    const ofLeader = leader === address ? null : await remote.identify(leader);
    if (ofLeader !== null && !knows(ofLeader)) return this.#askToBeMoved(leader);
    const { commitIndex, leader: leaderId } = raft.status;
    const others = view.members.filter((one) => one.id !== id && String(one.id) !== leaderId);
    const answers = await Promise.all(others.map((one) => this.#identifyPeer(one, ofLeader)));
    const unaware = answers.filter(({ identity }) => identity === null || !knows(identity));
    if (unaware.length === 0) return lastAddress.note(address);
    // A member that lags may still find the address in the log, if that has any.
    const mayLearn = (identity: NodeIdentity | null): boolean =>
      identity === null ||
      (view.recordsAddresses && (identity.committed?.index ?? -1) < commitIndex);
    if (unaware.every(({ identity }) => mayLearn(identity))) return;
    // The entry has the addresses of all members, so an old one in it would cut that member off.
    const moves = answers.flatMap(({ move }) => move ?? []);
    await this.#recordItself(leader, moves);
  }

  /** Also tries the address that the leader has, because two members may lack each other's. */
  async #identifyPeer(
    peer: { readonly id: number; readonly address: string },
    ofLeader: NodeIdentity | null,
  ): Promise<{ identity: NodeIdentity | null; move?: Move }> {
    const identity = await this.#tryIdentify(peer.address);
    const { address } = ofLeader?.members.find(({ nodeId }) => nodeId === peer.id) ?? peer;
    if (identity !== null || address === peer.address) return { identity };
    const found = await this.#tryIdentify(address);
    if (found?.nodeId !== peer.id) return { identity: null };
    return { identity: found, move: { id: String(peer.id), address } };
  }

  /** A leader refuses a request for an address that it knows, so this node leads for a moment. */
  async #recordItself(leader: string, otherMoves: readonly Move[] = []): Promise<void> {
    const { raft, remote, view, logger } = this.#options;
    const { id: nodeId, address } = view.self;
    if (leader !== address) await remote.ask(leader, { type: 'transferLeader', target: nodeId });
    await raft.changeMembership({ readdress: [{ id: String(nodeId), address }, ...otherMoves] });
    logger.info('address_changed', { nodeId, address });
  }

  async #askToBeMoved(leader: string): Promise<void> {
    const { remote, view, logger } = this.#options;
    const { id: nodeId, address } = view.self;
    await remote.ask(leader, { type: 'addMember', nodeId, address, promote: true });
    this.#lastRefusal = '';
    logger.info('address_changed', { nodeId, address });
  }

  /** Another cluster may use the address by now. Its members say nothing about this one. */
  async #tryIdentify(address: string): Promise<NodeIdentity | null> {
    const { remote, transport } = this.#options;
    const identity = await remote.identify(address).catch(() => null);
    const own = transport.clusterId;
    const other = identity?.clusterId;
    return own && other && own !== other ? null : identity;
  }

  /** Logs the same reason only once. */
  #warn({ message }: Error): void {
    if (message === this.#lastRefusal) return;
    this.#lastRefusal = message;
    this.#options.logger.warn('return_failed', { reason: message });
  }
}
