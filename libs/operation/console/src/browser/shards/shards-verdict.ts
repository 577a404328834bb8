import { reserve, worstFinding } from '../live/verdict.ts';
import type { Verdict } from '../live/verdict.ts';
import type { ConsoleMove, ShardsUpdate } from '../shards-data.ts';
import { plural } from '../view/format.ts';
import { fromTo, subject } from './names.ts';
import { slotsIn } from './shard-facts.ts';

/** Whether a cluster with shards is healthy, in one line, and what follows from it. */
export function shardsVerdictOf(update: ShardsUpdate): Verdict {
  if (update.machines.length > 0)
    return worstFinding(update) ?? changeIn(update) ?? healthy(update);
  const title = 'This machine is not part of a cluster';
  return { level: 'attention', title, detail: 'Add it to one with “kiwi add”.' };
}

function changeIn({ machines, resharding, moves: [move, ...later] }: ShardsUpdate): Verdict | null {
  const changing = (title: string, detail: string): Verdict => ({
    level: 'changing',
    title,
    detail,
  });
  const ids = machines.filter(({ hasShards }) => !hasShards).map(({ id }) => id);
  if (ids.length > 0) {
    const detail =
      'The totals are incomplete until all machines have restarted with cluster.shards.';
    return changing(`${subject('machine', ids, 'still runs', 'still run')} without shards`, detail);
  }
  if (resharding !== null) {
    const detail = 'Reads and writes continue. “kiwi reshard” shows the time that is left.';
    return changing(`The cluster is changing ${fromTo(resharding)}`, detail);
  }
  // A copy that a shard lacks begins by itself.
  if (move === undefined || (move.stage === 'planned' && move.from !== null)) return null;
  const rest = later.length === 0 ? '' : ` ${plural(later.length, 'more move')} to go.`;
  return changing(titleOf(move), `Every shard has a leader, and reads and writes continue.${rest}`);
}

function titleOf({ shard, from, to }: ConsoleMove): string {
  if (to === null) return `Shard ${shard} is leaving machine ${from}`;
  if (from === null) return `Shard ${shard} is being copied to machine ${to}`;
  return `Shard ${shard} is moving from machine ${from} to machine ${to}`;
}

function healthy(update: ShardsUpdate): Verdict {
  const { shards, machines, moves } = update;
  const due =
    moves.length === 0 ? '' : ` “kiwi rebalance” has ${plural(moves.length, 'move')} to make.`;
  const slots = shards.map(slotsIn);
  const isEven = Math.max(...slots) - Math.min(...slots) <= 1;
  const uneven = isEven ? '' : ' The shares of slots are unequal, and “kiwi reshard” says why.';
  const where = `on ${plural(machines.length, 'machine')}`;
  const title =
    shards.length === 1
      ? `The only shard ${where} is healthy`
      : `All ${shards.length} shards ${where} are healthy`;
  return { level: 'healthy', title, detail: reserve(update, 'machine') + due + uneven };
}
