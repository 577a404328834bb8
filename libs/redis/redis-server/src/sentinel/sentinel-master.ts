import { listedMembers } from '../node-view.ts';
import type { MemberView, NodeView } from '../node-view.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { ServerSettings } from '../settings.ts';

/** Further names are remembered in place of the ones that clients used least recently. */
const namesMax = 100;
/** A space would end the name in a message. */
const namePattern = /^[^ ]{1,255}$/;
const channel = '+switch-master';

const reachability = (members: readonly MemberView[]): ReadonlyMap<string, boolean> =>
  new Map(members.map(({ id, reachable }) => [id, reachable]));

export interface SentinelMasterOptions {
  readonly node: Pick<NodeView, 'leader' | 'leaderAddress' | 'members' | 'nodeId'>;
  readonly pubsub: Pick<PubSub, 'deliver' | 'subscribersOf'>;
  readonly settings: Pick<ServerSettings, 'sentinelName'>;
  /** Runs a task after seconds, when clients that lost the old leader are connected again. */
  readonly later: (task: () => void) => void;
}

/**
 * The cluster as the master that Sentinel clients look for. Each client has its own name for it,
 * and every name is right.
 */
export class SentinelMaster {
  readonly #options: SentinelMasterOptions;
  /** The names that clients of this node have used, the most recent last. */
  readonly #names = new Set<string>();
  #leader: { readonly id: string; readonly address: string } | null = null;
  /** Whether each member was reachable at the last look. It is null before the first. */
  #wasReachable: ReadonlyMap<string, boolean> | null = null;

  constructor(options: SentinelMasterOptions) {
    this.#options = options;
  }

  /** A client asks for a master with this name. Returns whether that can be a name. */
  isCalled(name: string): boolean {
    if (!namePattern.test(name)) return false;
    this.#wasReachable ??= reachability(listedMembers(this.#options.node));
    this.#names.delete(name);
    this.#names.add(name);
    const [oldest] = this.#names;
    if (this.#names.size > namesMax && oldest !== undefined) this.#names.delete(oldest);
    return true;
  }

  /** Tells the subscribers of this node about a new leader. */
  leaderChanged(): void {
    const { leader: id, leaderAddress } = this.#options.node;
    if (id === null || leaderAddress === null) return;
    const last = this.#leader;
    this.#leader = { id, address: `${leaderAddress.host} ${leaderAddress.port}` };
    if (last !== null && last.id !== id) this.#tell(`${last.address} ${this.#leader.address}`);
  }

  /**
   * Tells the subscribers of this node about replicas that have come, failed or returned, so that
   * they ask for the list again. It does nothing until a Sentinel client has been here.
   */
  lookAtMembers(): void {
    const before = this.#wasReachable;
    if (before === null) return;
    const { leader, leaderAddress } = this.#options.node;
    const members = listedMembers(this.#options.node);
    // Without a master, clients could not use the news yet.
    if (leaderAddress === null) return;
    this.#wasReachable = reachability(members);
    for (const member of members) {
      const was = before.get(member.id);
      if (member.id === leader || was === member.reachable) continue;
      const event = !member.reachable ? '+sdown' : was === undefined ? '+slave' : '-sdown';
      const { host, port } = asReplica(member, members);
      for (const name of this.#allNames) {
        const master = `${name} ${leaderAddress.host} ${leaderAddress.port}`;
        const message = `slave ${host}:${port} ${host} ${port} @ ${master}`;
        this.#options.pubsub.deliver({ isSharded: false, channel: event, message });
      }
    }
  }

  get #allNames(): ReadonlySet<string> {
    return new Set([this.#options.settings.sentinelName, ...this.#names]);
  }

  /**
   * Clients ignore masters with other names than theirs, so there is a message for each name.
   *
   * An ioredis client gives up for good if the message arrives while it looks for the new leader.
   * It closes its subscriptions when it has found it. So the message comes late, and only to those
   * who have been waiting for it.
   */
  #tell(addresses: string): void {
    const { pubsub, later } = this.#options;
    const waiting = pubsub.subscribersOf(channel);
    if (waiting.size === 0) return;
    later(() => {
      for (const name of this.#allNames) {
        pubsub.deliver(
          { isSharded: false, channel, message: `${name} ${addresses}` },
          null,
          (subscriber) => waiting.has(subscriber),
        );
      }
    });
  }
}

/**
 * Whether clients are sent to replica ports. A member without one may be from a time when nobody
 * opened those ports in the firewall, so new members wait for it.
 */
export function hasReplicaPorts(members: readonly MemberView[]): boolean {
  return members.every(({ replicaPort }) => replicaPort !== 0);
}

/** A member with the port on which Sentinel clients read from it. */
export function asReplica(member: MemberView, members: readonly MemberView[]): MemberView {
  if (!hasReplicaPorts(members)) return member;
  return { ...member, port: member.replicaPort ?? member.port };
}
