import type { Hook } from '@kiwi/kernel';
import type { Shard } from '@kiwi/sharding';
import type { EnabledFeatures } from '../enabled-features.ts';
import type { Executor } from '../executor.ts';
import type { LoggedSubscribers, SubscriberCounts } from '../sessions/logged-subscribers.ts';
import type { Publication } from '../sessions/publication.ts';
import type { ScriptSlots } from '../shards/call-slot.ts';

/** What scripts ask their own node. No logged result may depend on the answers. */
export interface LocalScripting {
  /** Whether a call that is not logged could be logged instead, if it takes long. */
  mayMoveToLog(args: readonly string[]): boolean;
  /** The time that the paused script has been running, in ms. Only FUNCTION STATS shows it. */
  runningMs(): number;
  /** The subscribers as this node knows them, for scripts that run outside the log. */
  liveSubscribers(): SubscriberCounts;
}

const noSubscribers: SubscriberCounts = { count: () => 0, names: () => [] };

/** The answers of a node without clients. */
export const withoutClients: LocalScripting = {
  mayMoveToLog: () => false,
  runningMs: () => 0,
  liveSubscribers: () => noSubscribers,
};

/** What scripts need of the state machine that runs them. */
export interface ScriptSurroundings {
  readonly executor: Pick<Executor, 'isLogged' | 'time' | 'timeOfScript'>;
  readonly features: Pick<EnabledFeatures, 'has'>;
  /** The keys that scripts may use. */
  readonly slots: ScriptSlots & Shard;
  readonly subscribers: LoggedSubscribers;
  /** Gets the messages that scripts publish. */
  readonly onPublished: Hook<Publication>;
  readonly local: LocalScripting;
}
