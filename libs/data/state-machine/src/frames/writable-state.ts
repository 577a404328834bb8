import type { Keyspace } from '@kiwi/keyspace';
import type { ClusterIdentity } from '../cluster-identity.ts';
import type { EffectStream } from '../effects/effect-stream.ts';
import type { Executor } from '../executor.ts';
import type { FollowedData } from '../following/followed-data.ts';
import type { IndexCatalog } from '../indexes/index-catalog.ts';
import type { OwnedSlots } from '../moves/owned-slots.ts';
import type { SlotGate } from '../moves/slot-gate.ts';
import type { SlotMoves } from '../moves/slot-moves.ts';
import type { Strays } from '../moves/strays.ts';
import type { Resharding } from '../resharding/resharding.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import type { Publication } from '../sessions/publication.ts';
import type { TakenElements } from '../sessions/taken-elements.ts';
import type { Uploads } from '../sessions/uploads.ts';
import type { WaiterService } from '../sessions/waiter-service.ts';
import type { Waiters } from '../sessions/waiters.ts';
import type { Watches } from '../sessions/watches.ts';
import type { FoundedGroups } from '../shards/founded-groups.ts';
import type { PinnedDatabases } from '../shards/pinned-databases.ts';

/** The state machine as frames see it. The rest of the node has only a `StateView`. */
export interface WritableState {
  readonly keyspace: Keyspace;
  readonly executor: Executor;
  readonly scripts: ScriptEngine | null;
  readonly watches: Watches;
  readonly waiters: Waiters;
  readonly waits: WaiterService;
  readonly taken: TakenElements;
  readonly uploads: Uploads;
  readonly cluster: ClusterIdentity;
  readonly groups: FoundedGroups;
  readonly pinned: PinnedDatabases;
  readonly slots: OwnedSlots;
  readonly gate: SlotGate;
  readonly moves: SlotMoves;
  readonly strays: Strays;
  readonly resharding: Resharding;
  readonly effects: EffectStream;
  readonly followed: FollowedData;
  readonly catalog: IndexCatalog;
  prolongEffects(id: string, durationMs: number): void;
  useShards(count: number, after: number): void;
  endEffects(): void;
  onPublished(publication: Publication): void;
  onEvicted(keys: number): void;
}
