import type { NodeView } from '../node-view.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { ServerSettings } from '../settings.ts';

/** Further names are remembered in place of the ones that clients used least recently. */
const namesMax = 100;
/** A space would end the name in a message. */
const namePattern = /^[^ ]{1,255}$/;
const channel = '+switch-master';

export interface SentinelMasterOptions {
  readonly node: Pick<NodeView, 'leader' | 'leaderAddress'>;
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

  constructor(options: SentinelMasterOptions) {
    this.#options = options;
  }

  /** A client asks for a master with this name. Returns whether that can be a name. */
  isCalled(name: string): boolean {
    if (!namePattern.test(name)) return false;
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
   * Clients ignore masters with other names than theirs, so there is a message for each name.
   *
   * An ioredis client gives up for good if the message arrives while it looks for the new leader.
   * It closes its subscriptions when it has found it. So the message comes late, and only to those
   * who have been waiting for it.
   */
  #tell(addresses: string): void {
    const { pubsub, settings, later } = this.#options;
    const waiting = pubsub.subscribersOf(channel);
    if (waiting.size === 0) return;
    later(() => {
      for (const name of new Set([settings.sentinelName, ...this.#names])) {
        pubsub.deliver({ isSharded: false, channel, message: `${name} ${addresses}` }, waiting);
      }
    });
  }
}
