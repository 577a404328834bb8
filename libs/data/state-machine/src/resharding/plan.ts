import type { SlotRanges } from '@kiwi/sharding';

/**
 * - `clearing`: groups that an earlier plan has left outside the shards in use are retired.
 * - `founding`: new groups are founded and seeded, and come into use.
 * - `moving`: slots move.
 * - `ending`: no shard takes slots any more, and the emptied ones are retired.
 * - `stopping`: no shard takes slots any more, and the open moves end.
 */
export const planPhases = [
  'clearing',
  'founding',
  'moving',
  'ending',
  'stopping',
  'done',
  'stopped',
] as const;

export type PlanPhase = (typeof planPhases)[number];

/** What an operator has asked for, and what was found beforehand. */
export interface PlanOrder {
  readonly from: number;
  readonly to: number;
  readonly allowsPause: boolean;
  /** How many slots have to move. */
  readonly slots: number;
  readonly heavy: SlotRanges;
}

/** A change of the number of shards. Its times are those of the log's clock. */
export interface Plan extends PlanOrder {
  readonly id: number;
  readonly phase: PlanPhase;
  readonly startedMs: number;
  /** When the present phase began. */
  readonly phaseMs: number;
  /** How long the phase `moving` has taken. It is 0 until that has ended. */
  readonly movingMs: number;
  /** Whether functions and feeds may change meanwhile. A plan of release 1.1 lacks it. */
  readonly copiesDefinitions?: true;
  /** What has moved so far. */
  readonly keys: number;
  readonly bytes: number;
}

export interface StoredResharding {
  /**
   * Shard 0 raises it with each plan and each phase. Every frame names the serial under which it
   * was decided, so the frames of a former leader have no effect.
   */
  readonly serial: number;
  readonly takesSlots: boolean;
  /** The running plan, or else the last one. Only shard 0 has one. */
  readonly plan: Plan | null;
}
