import { sumOf } from '@kiwi/kernel';
import { plannedTransfers, slotCountOf } from '@kiwi/sharding';
import type {
  ReshardAmount,
  ReshardChange,
  ReshardProgress,
  ReshardSummary,
  ShardShare,
  SlotTable,
} from '@kiwi/sharding';
import { receiptsKeptMs } from '@kiwi/state-machine';
import type { Plan } from '@kiwi/state-machine';
import type { SlotsSize } from '../moving/move-pause.ts';
import { findHeavy, withPause } from './heavy-slots.ts';
import { sizeTransfers } from './transfer-sizes.ts';
import type { Surveyor } from './transfer-sizes.ts';

/** What the leader of shard 0 knows without asking. */
export interface PlanView {
  readonly plan: Plan | null;
  readonly table: SlotTable;
  readonly waiting: string | null;
  /** By the log's clock. */
  readonly nowMs: number;
}

/** Each request measures the heavy slots again, so it shows only this many ranges of them. */
const heavyRangesMax = 16;

/** Undefined while no plan runs. */
export function summaryOf({ plan, table, waiting }: PlanView): ReshardSummary | undefined {
  const phase = plan === null ? 'done' : phaseOf(plan, table);
  if (plan === null || phase === 'done' || phase === 'stopped') return undefined;
  const slotsLeft = slotCountOf(transfersLeft(plan, table).flatMap(({ slots }) => slots));
  const slotsMoved = Math.max(0, plan.slots - slotsLeft);
  return { phase, from: plan.from, to: plan.to, slotsMoved, slotsLeft, waiting };
}

export async function progressOf(view: PlanView, survey: Surveyor): Promise<ReshardProgress> {
  const { plan, table } = view;
  const planned = plan === null ? [] : transfersLeft(plan, table);
  const [{ transfers, surveys }, heavySlots] = await Promise.all([
    sizeTransfers(survey, table.count, planned, false),
    plan === null ? [] : measureHeavy(plan, table, survey),
  ]);
  const shards = surveys.map((answer, shard) =>
    shareOf(table, shard, answer instanceof Error ? null : answer.total),
  );
  if (plan === null) return { change: null, shards };
  const left = amountOf((name) => sumOf(transfers, (one) => one[name]));
  return { change: { ...changeOf(plan, left, view), heavy_slots: heavySlots }, shards };
}

export function shareOf(table: SlotTable, shard: number, size: SlotsSize | null): ShardShare {
  const ranges = table.slotsOf(shard);
  const { keys = null, bytes = null } = size ?? {};
  return { shard, ranges, slots: slotCountOf(ranges), keys, bytes };
}

function transfersLeft({ phase, to, heavy }: Plan, table: SlotTable) {
  return phase === 'ending' || phase === 'done' ? [] : plannedTransfers(table, to, heavy);
}

function phaseOf({ phase, from, to }: Plan, table: SlotTable): ReshardChange['phase'] {
  if (phase === 'clearing' || phase === 'founding') return 'preparing';
  if (phase === 'ending') return Math.max(from, table.count) > to ? 'retiring' : 'moving';
  return phase;
}

function amountOf(figure: (name: keyof ReshardAmount) => number): ReshardAmount {
  return { slots: figure('slots'), keys: figure('keys'), bytes: figure('bytes') };
}

function changeOf(plan: Plan, left: ReshardAmount, { table, waiting, nowMs }: PlanView) {
  const { id, from, to, keys, bytes, startedMs, phaseMs } = plan;
  const phase = phaseOf(plan, table);
  const hasEnded = phase === 'done' || phase === 'stopped';
  const moved = { slots: Math.max(0, plan.slots - left.slots), keys, bytes };
  const movingMs = plan.phase === 'moving' ? nowMs - phaseMs : plan.movingMs;
  const hasRate = moved.slots > 0 && movingMs > 0;
  let leftMs = hasEnded ? 0 : null;
  if (phase === 'retiring') leftMs = Math.max(0, phaseMs + receiptsKeptMs - nowMs);
  if (phase === 'moving' && hasRate && waiting === null) {
    // Keys take the time, unless there are hardly any.
    const ratio = keys >= moved.slots ? left.keys / keys : left.slots / moved.slots;
    leftMs = Math.round(movingMs * ratio);
  }
  return {
    id,
    phase,
    from,
    to,
    allow_pause: plan.allowsPause,
    started_ms: startedMs,
    elapsed_ms: Math.max(0, Math.round((hasEnded ? phaseMs : nowMs) - startedMs)),
    moved,
    left,
    per_second: hasRate ? amountOf((name) => Math.round((moved[name] * 1000) / movingMs)) : null,
    left_ms: leftMs === null ? null : Math.round(leftMs),
    waiting,
  };
}

async function measureHeavy({ heavy, to, phase }: Plan, table: SlotTable, survey: Surveyor) {
  if (heavy.length === 0 || phase === 'done' || phase === 'stopped') return [];
  const { found } = await findHeavy(survey, table, heavy.slice(0, heavyRangesMax));
  return found.map((slot) => withPause(slot, slot.shard >= to));
}
