import { counted, sumOf } from '@kiwi/kernel';
import type { HeavySlot, ReshardAnswer } from '@kiwi/sharding';
import { sizeText, table } from '../output.ts';
import { durationText, fromTo } from '../shards/change-text.ts';

const shownSlotsMax = 10;

/** What a change moves, and what stands in its way. Only a dry run lists each transfer. */
export function planText(answer: ReshardAnswer): string {
  const { state, to, transfers, refusals } = answer;
  if (state === 'unchanged' || (state === 'planned' && isEmpty(answer))) {
    return `The cluster has ${counted(to, 'shard')} already, and no slot needs to move.`;
  }
  const isDryRun = state === 'planned';
  const verdict = isDryRun
    ? 'The change would be refused'
    : 'The change is refused, and nothing has moved';
  return [
    state === 'refused' || transfers.length === 0 ? [] : amountText(answer),
    isDryRun && transfers.length > 0 ? transferTable(answer) : [],
    pauseText(answer),
    mixedText(answer),
    refusals.length > 0
      ? [`${verdict}:`, ...refusals.map(({ message }) => `- ${message}`)].join('\n')
      : [],
    isDryRun && refusals.length === 0
      ? 'Nothing stands in its way. Leave out --dry-run to begin.'
      : [],
  ]
    .flat()
    .join('\n\n');
}

function isEmpty({ from, to, transfers, refusals }: ReshardAnswer): boolean {
  return from === to && transfers.length === 0 && refusals.length === 0;
}

function amountText(answer: ReshardAnswer): string {
  const total = (figure: 'slots' | 'keys' | 'bytes') =>
    sumOf(answer.transfers, (one) => one[figure]);
  const amount = `${counted(total('slots'), 'slot')} with ${counted(total('keys'), 'key')}`;
  const verb = answer.state === 'planned' ? 'would move' : 'moves';
  return `The change ${fromTo(answer)} ${verb} ${amount} (${sizeText(total('bytes'))}).`;
}

function transferTable({ transfers }: ReshardAnswer): string {
  const rows = transfers.map(({ from, to, slots, keys, bytes }) => [
    ...[from, to, slots, keys].map(String),
    sizeText(bytes),
  ]);
  return table([['FROM SHARD', 'TO SHARD', 'SLOTS', 'KEYS', 'DATA'], ...rows]);
}

function pauseText({ heavy_slots: heavy, longest_pause_ms: ms }: ReshardAnswer): string[] {
  const lines = heavy.slice(0, shownSlotsMax).map(heavyText);
  if (heavy.length > shownSlotsMax) lines.push(`${heavy.length} slots are heavy in all.`);
  if (ms !== undefined)
    lines.push(`The longest pause of a slot's writes is estimated at up to ${secondsText(ms)}.`);
  return lines.length === 0 ? [] : [lines.join('\n')];
}

function secondsText(ms: number): string {
  return ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : durationText(ms);
}

function heavyText({ slot, shard, bytes, pause_ms }: HeavySlot): string {
  const fate =
    pause_ms === null
      ? 'It stays there.'
      : `Its writes wait for about ${secondsText(pause_ms)} while it moves.`;
  return `Slot ${slot} in shard ${shard} has ${sizeText(bytes)}. ${fate}`;
}

/** The age of the counts says how much they are worth. */
function mixedText(answer: ReshardAnswer): string[] {
  const { counted_for_ms: ms = null, all_counted_for_ms: allMs = null } = answer;
  if (ms === null) return [];
  const lines = callLines(answer, `In the last ${durationText(ms)}`);
  // Nodes that have started together differ a little.
  if (allMs !== null && allMs < ms * 0.9) {
    lines.push(`One node has counted for only ${durationText(allMs)}, so calls may be missing.`);
  }
  return [lines.join('\n')];
}

function callLines({ mixed_calls: calls }: ReshardAnswer, since: string): string[] {
  if (calls.length === 0) return [`${since}, Kiwi has seen no call that the change would break.`];
  const rows = calls.map(({ database, command, refused, divided }) =>
    [database, command.toUpperCase(), refused, divided].map(String),
  );
  return [
    `${since}, these calls have used keys of several slots together. Across`,
    'shards, they fail, or are divided and no longer atomic.',
    table([['DATABASE', 'COMMAND', 'REFUSED', 'DIVIDED'], ...rows]),
  ];
}
