import { plannedTransfers } from '@kiwi/sharding';
import type {
  HeavySlot,
  ReshardAnswer,
  ReshardMixedCall,
  ReshardRefusal,
  ReshardRequest,
  ReshardTransfer,
  SlotTable,
} from '@kiwi/sharding';
import { heavyPauseMs } from '../moving/move-pause.ts';
import { findHeavy, mayPause, planHeavy, plannedRangesOf } from './heavy-slots.ts';
import { sizeTransfers } from './transfer-sizes.ts';
import type { Surveyor } from './transfer-sizes.ts';

export interface MixedCalls {
  readonly calls: readonly ReshardMixedCall[];
  /** The processes whose calls are unknown. */
  readonly unanswered: readonly string[];
  readonly countedForMs: number;
  readonly allCountedForMs: number;
  /** What `force` cannot override. */
  readonly obstacles: readonly string[];
}

interface Forecast {
  readonly obstacles: readonly string[];
  /** The limits that would make a shard evict keys. */
  readonly evictions: readonly string[];
  /** The processes whose room is unknown. */
  readonly unanswered: readonly string[];
}

/** Who knows what speaks against a change. Each text says what to do. */
export interface AssessmentHost {
  readonly survey: Surveyor;
  /** The address of the Redis that the cluster follows, or null. */
  followed(): string | null;
  machineObstacles(count: number): Promise<readonly string[]>;
  forecast(transfers: readonly ReshardTransfer[]): Promise<Forecast>;
  /** The addresses of the Redis replicas and exports that read from the cluster. */
  replicas(): Promise<readonly string[]>;
  mixedCalls(): Promise<MixedCalls>;
  /** The feeds whose consumer groups a change concerns. */
  feedsWithGroups(): Promise<readonly string[]>;
}

export type Assessment = Omit<ReshardAnswer, 'state' | 'id' | 'error'>;

/** Says what a request would move, and why it must be refused. It changes nothing. */
export async function assess(
  request: ReshardRequest,
  table: SlotTable,
  host: AssessmentHost,
): Promise<Assessment> {
  const { shards: to } = request;
  const from = ownersOf(table);
  const movesSlots = plannedTransfers(table, to).length > 0;
  if (table.count === to && !movesSlots) return nothingFor(from, to);
  const [{ sized, heavy }, machines, replicas, mixed, feeds] = await Promise.all([
    measure(host.survey, table, request),
    host.machineObstacles(to),
    host.replicas(),
    movesSlots ? host.mixedCalls() : null,
    // A shard that does not answer is refused below.
    table.count === to ? [] : host.feedsWithGroups().catch(() => []),
  ]);
  const silent = sized.surveys.flatMap((answer, shard) =>
    answer instanceof Error
      ? [`Shard ${shard} does not answer: ${answer.message}. "kiwi doctor" says what to do.`]
      : [],
  );
  const isReachable = machines.length === 0 && silent.length === 0;
  const capacity = isReachable ? await host.forecast(sized.transfers) : null;
  const refusals = [
    ...refusalsOf('machines', machines.length > 0 ? machines : silent),
    ...(capacity === null ? [] : capacityRefusals(capacity, request)),
    ...refusalsOf('following', followingTexts(host.followed())),
    ...refusalsOf('replicas', replicaTexts(replicas)),
    ...refusalsOf('heavy_slots', heavyTexts(heavy.filter((slot) => !mayPause(slot, request)))),
    ...(mixed === null ? [] : mixedRefusals(mixed, request)),
    ...refusalsOf('feed_groups', request.force === true ? [] : feedTexts(feeds)),
  ];
  const { transfers } = sized;
  const pauseMs = Math.max(heavyPauseMs, ...heavy.map(({ pause_ms }) => pause_ms ?? 0));
  return {
    ...nothingFor(from, to, transfers),
    ...mixedPart(mixed),
    ...(movesSlots && { longest_pause_ms: pauseMs }),
    heavy_slots: heavy,
    refusals,
  };
}

/** The number of shards that have slots. */
function ownersOf(table: SlotTable): number {
  return Array.from({ length: table.count }).filter((_, shard) => table.hasSlots(shard)).length;
}

export function nothingFor(
  from: number,
  to: number,
  transfers: readonly ReshardTransfer[] = [],
): Assessment {
  return { from, to, transfers, heavy_slots: [], ...mixedPart(null), refusals: [] };
}

export function mixedPart(mixed: MixedCalls | null) {
  const calls = (mixed?.calls ?? []).map(({ database, command, refused, divided }) => {
    return { database, command, refused, divided };
  });
  return {
    mixed_calls: calls,
    counted_for_ms: mixed?.countedForMs ?? null,
    all_counted_for_ms: mixed?.allCountedForMs ?? null,
  };
}

/** The answer to a request that has begun no change. */
export function answerOf(assessment: Assessment, { dry_run }: ReshardRequest): ReshardAnswer {
  if (dry_run === true) return { state: 'planned', id: null, ...assessment };
  if (assessment.refusals.length === 0) return { state: 'unchanged', id: null, ...assessment };
  const message = assessment.refusals.map((refusal) => refusal.message).join(' ');
  return { state: 'refused', id: null, ...assessment, error: { code: 'refused', message } };
}

export function mixedRefusals(mixed: MixedCalls, request: ReshardRequest): ReshardRefusal[] {
  const texts: string[] = [];
  const refused = mixed.calls.filter((call) => call.refused > 0);
  const divided = mixed.calls.filter((call) => call.divided > 0);
  if (refused.length > 0) {
    texts.push(
      `Programs use keys of several slots together (${callsText(refused)}). Once those slots are in different shards, such a call is refused, and a script may fail half-way. Give the keys a hash tag, or pass --force. Pinning a database first also helps, but keeps all its keys in shard 0.`,
    );
  }
  if (divided.length > 0 && request.allow_divided !== true) {
    texts.push(
      `Some calls would be divided among the shards (${callsText(divided)}). They keep working, but are atomic only within a shard. If that is enough, as for a cache, pass --allow-divided.`,
    );
  }
  if (mixed.unanswered.length > 0) {
    texts.push(
      `It is unknown whether the clients of ${listed(mixed.unanswered)} use keys of several slots together. Repeat the command when all processes answer, or pass --force.`,
    );
  }
  return [
    ...refusalsOf('machines', mixed.obstacles),
    ...refusalsOf('mixed_calls', request.force === true ? [] : texts),
  ];
}

function callsText(calls: readonly ReshardMixedCall[]): string {
  const commands = listed(calls.map(({ command }) => command.toUpperCase()));
  const databases = listed(calls.map(({ database }) => database).sort((a, b) => a - b));
  return `${commands}; database ${databases}`;
}

function capacityRefusals(capacity: Forecast, { force }: ReshardRequest): ReshardRefusal[] {
  const unknown = `The free memory of ${listed(capacity.unanswered)} is unknown. Repeat the command when all processes answer.`;
  const evictions = capacity.evictions.map(
    (text) => `${text} With --force, it evicts keys instead.`,
  );
  return [
    ...refusalsOf('machines', capacity.unanswered.length === 0 ? [] : [unknown]),
    ...refusalsOf('room', capacity.obstacles),
    ...refusalsOf('evictions', force === true ? [] : evictions),
  ];
}

async function measure(survey: Surveyor, table: SlotTable, request: ReshardRequest) {
  const first = await findHeavy(survey, table);
  const heavy = planHeavy(first, table, request);
  const planned = plannedTransfers(table, request.shards, plannedRangesOf(heavy, request.shards));
  // The heavy slots of a shard that has missed the first survey are unknown.
  const again: Surveyor = (shard, sets) => {
    const answer = first.surveys[shard];
    return answer instanceof Error ? Promise.reject(answer) : survey(shard, sets);
  };
  return { sized: await sizeTransfers(again, table.count, planned, true), heavy };
}

function refusalsOf(code: ReshardRefusal['code'], texts: readonly string[]): ReshardRefusal[] {
  const sentence = (text: string) =>
    `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`;
  return texts.map((text) => ({ code, message: sentence(text) }));
}

function listed(items: readonly (string | number)[]): string {
  const distinct = [...new Set(items)];
  const more = distinct.length > 8 ? ` and ${distinct.length - 8} more` : '';
  return `${distinct.slice(0, 8).join(', ')}${more}`;
}

function followingTexts(address: string | null): string[] {
  if (address === null) return [];
  return [`The cluster follows the Redis at ${address}. Take over first, with REPLICAOF NO ONE.`];
}

function replicaTexts(addresses: readonly string[]): string[] {
  if (addresses.length === 0) return [];
  return [
    `Redis replicas or exports read from the cluster (${listed(addresses)}). Detach the replicas, and let the exports end.`,
  ];
}

function heavyTexts(heavy: readonly HeavySlot[]): string[] {
  const pauses = heavy.flatMap(({ slot, bytes, pause_ms: ms }) =>
    ms === null
      ? []
      : [`${slot} (${Math.round(bytes / 2 ** 20)} MiB, ${(ms / 1000).toFixed(1)} s)`],
  );
  if (pauses.length === 0) return [];
  return [
    `These heavy slots must move to even out the shares, and their writes would pause for about that long: ${listed(pauses)}. A write that waits longer than a request may take gets -CLUSTERDOWN. Make the slots smaller, or pass --allow-pause.`,
  ];
}

function feedTexts(feeds: readonly string[]): string[] {
  if (feeds.length === 0) return [];
  return [
    `These feeds have consumer groups, which read one key for each shard: ${listed(feeds)}. Prepare their consumers for the new keys, and pass --force.`,
  ];
}
