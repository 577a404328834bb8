import { accessKindOf, isVolatile, revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { MemoryGuard } from '@kiwi/memory';
import type { NodeMemory } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import { EvictionChoice, evictThroughLog } from './eviction-choice.ts';
import type { LoggedEvictionHost } from './eviction-choice.ts';
import { CapacityLogging } from './capacity-logging.ts';
import type { CapacityLoggingHost } from './capacity-logging.ts';

interface GuardedNode extends CapacityLoggingHost, LoggedEvictionHost, Host<'peers'> {
  readonly keyspace: Keyspace;
  readonly random: () => number;
}

/** Connects `@kiwi/memory` to the keyspace, the log and the other members. */
export function guardOfNode(host: GuardedNode) {
  const { keyspace, random, clock, consensus, stateMachine, peers } = host;
  const now = () => clock.now();
  const choice = new EvictionChoice(keyspace, now, random);
  let tracked = accessKindOf('noeviction');
  const memory: MemoryGuard = new MemoryGuard({
    node: consensus.node,
    data: keyspace,
    now,
    leader: () => consensus.leader,
    otherVoters: () => consensus.otherVoters,
    isFollowing: () => stateMachine.followed.isFollowing,
    send(report) {
      const { leader, isLeader, node, raft } = consensus;
      if (leader === null) return false;
      // Any member may lead next, and must then know the room of those that are down.
      for (const { id } of isLeader ? raft.status.peers : raft.membership.members) {
        if (id !== node && id !== leader) peers.send(id, peerMessage.memory.kind, report);
      }
      return isLeader || peers.send(leader, peerMessage.memory.kind, report);
    },
    hasExpiryBacklog: () => host.expiry.hasBacklog,
    canTrimFeeds: () => keyspace.feeds.list.length > 0 && keyspace.revision >= revision.fifth,
    setFeedCapacity: (bytes) => capacityLogging.setFeedCapacity(bytes),
    followPolicy(settings) {
      const kind = accessKindOf(settings.maxmemoryPolicy);
      if (kind !== tracked) keyspace.trackAccess(kind, settings, random);
      tracked = kind;
    },
    evict(bytes, onHeap, done) {
      const { settings } = memory.ledger;
      const keys = choice.choose(bytes, onHeap, settings);
      if (keys.size === 0) return choice.isSearching ? 'searching' : 'none';
      evictThroughLog(host, keys, isVolatile(settings.maxmemoryPolicy), done);
      return 'found';
    },
  });
  const capacityLogging = new CapacityLogging(host, memory);
  return { memory, capacityLogging };
}

/** The state machine exists before the guard, but runs no read until then. */
export function memoryOfReads(guard: () => MemoryGuard): NodeMemory {
  return {
    freeBytes: () => guard().ledger.commandBytes,
    unsentReplies() {
      const { bytes, heapBytes } = guard().limitOutput();
      const capacity = guard().ledger.workingCapacity;
      return { bytes, heapBytes, bytesMax: capacity.totalBytes, heapBytesMax: capacity.heapBytes };
    },
  };
}
