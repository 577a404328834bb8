import type { Configuration } from '@kiwi/cluster-config';
import { formatAddress } from '@kiwi/cluster-config';
import { ConfigError } from '@kiwi/kernel';

/** A member as used by Raft: the id is a string, and only the transport interprets the address. */
export interface DiscoveredMember {
  readonly id: string;
  /** The `host:port` at which peers connect. */
  readonly address: string;
}

/**
 * The members listed in the configuration. A standalone node is its own only member. The list
 * matters only when the cluster starts for the first time. Afterwards the log contains the
 * membership.
 */
export class StaticDiscovery {
  /** This node. */
  readonly self: DiscoveredMember;
  readonly #members: readonly DiscoveredMember[];

  /**
   * @throws ConfigError `KIWI_CONFIG_INVALID` when the node is not in its own list. `parseConfig`
   *   never returns such a configuration.
   */
  constructor(configuration: Pick<Configuration, 'cluster' | 'server'>) {
    const { cluster, server } = configuration;
    const id = String(cluster.nodeId);
    this.#members = cluster.enabled
      ? cluster.members.map((member) => ({ id: String(member.id), address: member.address }))
      : [{ id, address: formatAddress(server.binding, server.port) }];
    const self = this.#members.find((member) => member.id === id);
    if (self === undefined) {
      const text = `cluster.node_id: node ${id} is not one of cluster.members`;
      throw new ConfigError('KIWI_CONFIG_INVALID', text);
    }
    this.self = self;
  }

  /** All members including this node, in ascending order of the configured id. */
  members(): Promise<readonly DiscoveredMember[]> {
    return Promise.resolve(this.#members);
  }

  /** All members but this node. */
  async peers(): Promise<readonly DiscoveredMember[]> {
    return this.#members.filter((member) => member !== this.self);
  }
}
