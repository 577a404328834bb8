import type { Clock } from '@kiwi/kernel';
import type { Ownership, SlotTable, Transfer } from '@kiwi/sharding';
import type { EncodedFrame, StateView } from '@kiwi/state-machine';
import type { MovedSlots } from '../moving/move-calls.ts';

/** The log of shard 0, as one of its members sees it. */
interface PlanLog {
  readonly state: Pick<StateView['resharding'], 'serial' | 'plan' | 'isRunning'>;
  isLeader(): boolean;
  /** The time that the leader gives to entries, in Unix ms. */
  nowMs(): number;
  /** Resolves when the frame is applied here. After a rejection, it may still be applied. */
  commit(frame: EncodedFrame): Promise<void>;
}

/** What the coordinator asks of the leaders of the shards. Each call can be repeated. */
export interface CoordinatedShards {
  stateOf(shard: number): Promise<{ readonly ownership: Ownership; readonly isBusy: boolean }>;
  /** Gives a new shard what all shards have, and an epoch above `after`. */
  seed(shard: number, count: number, after: number): Promise<void>;
  setIntake(shard: number, serial: number, isOpen: boolean): Promise<void>;
  /** Moves some of the slots, for about a second. */
  move(transfer: Transfer, allowsPause: boolean): Promise<MovedSlots>;
}

export interface ReshardingCoordinatorHost {
  readonly clock: Clock;
  readonly log: PlanLog;
  readonly slots: { readonly table: SlotTable; learn(shard: number, ownership: Ownership): void };
  readonly shards: CoordinatedShards;
  readonly groups: { found(count: number): Promise<void>; retire(count: number): Promise<void> };
  readonly feeds: {
    announce(): Promise<void>;
    raiseClocks(shards: readonly number[]): Promise<void>;
    leaveFloors(retiring: readonly number[]): Promise<void>;
  };
}
