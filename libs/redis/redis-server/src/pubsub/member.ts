import type { Coordinator } from '@kiwi/coordinator';
import { generationOf } from '@kiwi/sharding';
import { reachReadPoint } from '../access/catch-up.ts';
import { logRoute } from './order/stamp.ts';
import type { Stamp } from './order/stamp.ts';

/**
 * The other members of the Raft group. Messages to them arrive at most once. They may be lost, and
 * they may pass each other when a third member begins or ceases to relay them.
 */
export interface PubSubPeers {
  readonly ids: readonly string[];
  /** Returns false when the message could not be queued. */
  send(to: string, kind: number, payload: Uint8Array): boolean;
  onMessage(handler: (from: string, kind: number, payload: Uint8Array) => void): void;
  /** Sets a handler for when the direct link to a peer comes about or ends. */
  onLink(handler: (peer: string, isConnected: boolean) => void): void;
}

/** A single node has no peers. */
export const noPubSubPeers: PubSubPeers = {
  ids: [],
  send: () => false,
  onMessage: () => undefined,
  onLink: () => undefined,
};

/** The member of a Raft group that runs in this process. With shards, another may succeed it. */
export interface Member {
  /** It is 0 without shards. */
  readonly shard: number;
  readonly node: number;
  readonly incarnation: number;
  readonly peers: PubSubPeers;
  /** The route of the messages in its log. */
  readonly logRoute: string;
  readonly subscribers: Pick<Coordinator['subscribers'], 'changed' | 'allChanged'>;
  readonly scriptsInFlight: Pick<Coordinator['scriptsInFlight'], 'hasAny' | 'after'>;
  /** A member that has had no leader for this long disconnects its subscribers. */
  readonly strandedAfterMs: number;
  leader(): string | null;
  isStandby(peer: string): boolean;
  /** Whether it delivers to the subscribers of its process. Otherwise another member does. */
  isServing(): boolean;
  /** Whether it may yet apply entries that are acknowledged already. */
  mayBeBehind(): boolean;
  /** Whether the entry that is being applied seems old. This rests on clocks, and may be wrong. */
  isBehind(): boolean;
  /** Resolves with whether it has applied all entries that are acknowledged by now. */
  reachReadPoint(): Promise<boolean>;
  /** The version of the revocations in its log; see `Revocations`. */
  revocations(): number;
  /** The index up to which all entries have run to their end. */
  finishedIndex(): number;
  /** The stamp for the messages of the command that is being applied. */
  logStamp(): Stamp;
}

/** A member that keeps up applies an entry within this time after the leader has appended it. */
const recentMs = 1_000;

/** @param hasCaughtUp whether the process has reached a read index since its start */
export function memberOf(
  coordinator: Coordinator,
  peers: PubSubPeers,
  shards: { readonly index: number; readonly isServing: boolean } | null,
  hasCaughtUp: () => boolean,
): Member {
  const { node, incarnation, stateMachine, subscribers, scriptsInFlight } = coordinator;
  const { executor } = stateMachine;
  const { position } = executor;
  const shard = shards?.index ?? 0;
  const route = logRoute(shard, shards === null ? 0 : generationOf(node));
  const isServing = () => shards?.isServing !== false;
  const leadsAlone = () => coordinator.isLeader && peers.ids.length === 0;
  return {
    shard,
    node,
    incarnation,
    peers,
    logRoute: route,
    subscribers,
    scriptsInFlight,
    strandedAfterMs: coordinator.requestTimeoutMs,
    leader: () => coordinator.leader,
    isStandby: (peer) => coordinator.standbys.has(peer),
    isServing,
    mayBeBehind: () => isServing() && !(leadsAlone() && hasCaughtUp()),
    isBehind: () =>
      !hasCaughtUp() ||
      Math.abs(coordinator.clocks.members.leaderNow() - executor.nowMs) > recentMs,
    reachReadPoint: async () => (await reachReadPoint(coordinator)) === null,
    revocations: () => stateMachine.revocations.sharedVersion,
    finishedIndex() {
      const isWithinEntry = position.progress !== null || stateMachine.isPaused;
      return isWithinEntry ? position.index - 1 : stateMachine.appliedIndex;
    },
    logStamp() {
      const { messagesAfter: text } = executor;
      const space = text.indexOf(' ');
      const after = text.slice(0, Math.max(0, space));
      const label = text.slice(space + 1);
      return { route, position: position.index, after, label };
    },
  };
}
