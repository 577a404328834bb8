import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { ManualClock } from '@kiwi/kernel/testing';
import { newestRevision } from '@kiwi/keyspace';
import { MemoryNetwork } from '@kiwi/raft-core';
import type { PubSubPeers } from '../pubsub/member.ts';
import { memberView } from './member-view.ts';
import { MemoryServer } from './memory-server.ts';
import type { MemoryServerOptions } from './memory-server.ts';
import { until } from './until.ts';

type Handler = Parameters<PubSubPeers['onMessage']>[0];

const ids = ['1', '2', '3'];
/** A message may cause another one at the end of its turn, and that one a write to a socket. */
const quietTurns = 4;

/** Three servers in memory that form one cluster without shards. */
export class MemoryNodes {
  readonly servers: MemoryServer[] = [];
  /** The nodes that count as failed, and that questions about clients do not reach. */
  readonly down = new Set<string>();
  readonly #handlers: (readonly [node: string, handler: Handler])[] = [];
  readonly #onLink: (() => void)[] = [];
  readonly #raftClock = new ManualClock();
  #inFlight = 0;
  #isStopped = false;

  static async start(options: MemoryServerOptions = {}): Promise<MemoryNodes> {
    const nodes = new MemoryNodes();
    const network = new MemoryNetwork();
    for (const id of ids) nodes.servers.push(await nodes.#start(id, network, options));
    for (const connect of nodes.#onLink) connect();
    // The first election takes no real time.
    await nodes.#raftClock.until(() =>
      nodes.servers.some(({ redis }) => redis.context.coordinator.stateMachine.appliedIndex > 0),
    );
    void nodes.#runRaftClock();
    await until(() =>
      nodes.servers.every(({ redis }) => redis.context.keyspace.revision === newestRevision),
    );
    return nodes;
  }

  /** Resolves when all nodes have applied the same entries, and no message is on its way. */
  readonly settle = async (): Promise<void> => {
    for (let quiet = 0; quiet < quietTurns; await nextTurn()) {
      const applied = this.servers.map(
        ({ redis }) => redis.context.coordinator.stateMachine.appliedIndex,
      );
      const isQuiet = this.#inFlight === 0 && !this.#holdsCommand;
      quiet = isQuiet && new Set(applied).size === 1 ? quiet + 1 : 0;
    }
  };

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()));
    this.#isStopped = true;
  }

  /** Whether a command waits for its node to catch up, which needs no entry and ends by itself. */
  get #holdsCommand(): boolean {
    const sessions = this.servers.flatMap(({ redis }) => [...redis.context.sessions]);
    return (
      this.down.size === 0 &&
      sessions.some(
        (one) => one.gate.barrier === 'laterReply' && one.input.hasUnrun && !one.waitsForClient,
      )
    );
  }

  /** It stands still while the process does, so that a busy machine causes no election. */
  async #runRaftClock(): Promise<void> {
    for (; !this.#isStopped; await sleep(1)) await this.#raftClock.advance(5);
  }

  #start(id: string, network: MemoryNetwork, options: MemoryServerOptions): Promise<MemoryServer> {
    const peers = this.#peersOf(id);
    const reaches = (to: string) => to === id || !(this.down.has(id) || this.down.has(to));
    const members = ids.map((one) => ({
      ...memberView(one),
      get reachable() {
        return reaches(one);
      },
    }));
    return MemoryServer.start({
      ...options,
      member: {
        id,
        ids,
        network,
        raftClock: this.#raftClock,
        peers: { ...peers, onConnected: () => undefined },
      },
      view: { nodeId: id, clustered: true, members },
      pubSubPeers: peers,
      hasClusterWideIds: true,
      memberLinks: {
        ...peers,
        send: (to, kind, payload) => reaches(to) && peers.send(to, kind, payload),
      },
    });
  }

  #peersOf(id: string): PubSubPeers {
    const others = ids.filter((one) => one !== id);
    return {
      ids: others,
      send: (to, kind, payload) => {
        const copy = Uint8Array.from(payload);
        this.#inFlight++;
        setImmediate(() => {
          this.#inFlight--;
          for (const [node, handler] of this.#handlers) if (node === to) handler(id, kind, copy);
        });
        return true;
      },
      onMessage: (handler) => void this.#handlers.push([id, handler]),
      onLink: (handler) =>
        void this.#onLink.push(() => others.forEach((one) => handler(one, true))),
    };
  }
}
