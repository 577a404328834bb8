import type { Verdict } from '../live/verdict.ts';
import type { ConsoleMove, ConsoleShard, ShardsUpdate } from '../shards-data.ts';
import { capital, count, percent, plural } from '../view/format.ts';
import { fromTo, named, subject } from './names.ts';
import {
  isReachable,
  isStopped,
  lostMachines,
  problemsIn,
  processRows,
  slotsIn,
  spareVoters,
} from './shard-facts.ts';

type Rule = (update: ShardsUpdate) => Verdict | null;

const indexes = (shards: readonly ConsoleShard[]) => shards.map(({ index }) => index);

const withoutCluster: Rule = ({ machines }) =>
  machines.length > 0
    ? null
    : {
        level: 'attention',
        title: 'This machine is not part of a cluster',
        detail: 'Add it to one with “kiwi add”.',
      };

const stoppedShards: Rule = (update) => {
  const stopped = update.shards.filter(isStopped);
  if (stopped.length === 0) return null;
  const title = stopped.every(({ condition }) => condition === 'silent')
    ? `${subject('shard', indexes(stopped), 'does', 'do')} not answer`
    : `${subject('shard', indexes(stopped), 'has', 'have')} no leader`;
  const lost = lostMachines(update);
  const stuck = stopped.filter((shard) => spareVoters(shard) < 0);
  const keys = `commands for ${stopped.length === 1 ? 'its' : 'their'} keys wait`;
  const led = update.shards.filter(({ condition }) => condition === 'led').length;
  const sentences = [
    lost.length === 0 ? '' : `${subject('machine', lost, 'is', 'are')} unreachable.`,
    stuck.length === 0
      ? `An election is in progress. Until it ends, ${keys}.`
      : `${subject('shard', indexes(stuck), 'lacks', 'lack')} a majority of voters. Start the others: until then, ${keys}.`,
    led === 0 ? '' : `${led} of ${update.shards.length} shards ${led === 1 ? 'serves' : 'serve'}.`,
  ];
  return { level: 'trouble', title, detail: sentences.filter((one) => one !== '').join(' ') };
};

const unreachableProcesses: Rule = (update) => {
  const away = processRows(update).flatMap(({ index, processes }) =>
    processes.filter((one) => !isReachable(one)).map(({ machine }) => ({ index, machine })),
  );
  if (away.length === 0) return null;
  const machines = away.map(({ machine }) => machine);
  const lost = lostMachines(update);
  const shards = away.map(({ index }) => index);
  const title = machines.every((id) => lost.includes(id))
    ? `${subject('machine', lost, 'is', 'are')} unreachable`
    : new Set(machines).size === 1
      ? `${subject('shard', shards, 'is', 'are')} unreachable on ${named('machine', machines)}`
      : `${away.length} processes on ${named('machine', machines)} are unreachable`;
  const unknown = update.shards.filter(({ condition }) => condition === 'unknown');
  const leaders =
    unknown.length === 0
      ? 'Every shard has a leader, so reads and writes continue.'
      : `This page cannot see ${named('shard', indexes(unknown))}.`;
  return { level: 'attention', title, detail: `${leaders} ${reserve(update)}` };
};

const problems: Rule = ({ shards }) => {
  const [first, ...others] = shards.flatMap(({ index, processes }) =>
    processes.flatMap((one) => problemsIn(index, one)),
  );
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : ` ${plural(others.length, 'more problem')} below.`;
  return { level: 'attention', title: first.title, detail: first.detail + more };
};

const withoutShards: Rule = ({ machines }) => {
  const ids = machines.filter(({ hasShards }) => !hasShards).map(({ id }) => id);
  if (ids.length === 0) return null;
  return {
    level: 'changing',
    title: `${subject('machine', ids, 'still runs', 'still run')} without shards`,
    detail: 'The totals are incomplete until all machines have restarted with cluster.shards.',
  };
};

const earlierRelease: Rule = ({ shards }) => {
  const machines = shards.flatMap(({ processes }) =>
    processes.filter(({ contact }) => contact === 'earlier').map(({ machine }) => machine),
  );
  if (machines.length === 0) return null;
  const unknown = shards.filter(({ condition }) => condition === 'unknown');
  const leaders =
    unknown.length === 0
      ? 'Every shard has a leader.'
      : `This page cannot see whether ${named('shard', indexes(unknown))} can serve.`;
  return {
    level: 'attention',
    title: `${subject('machine', machines, 'runs', 'run')} another release`,
    detail: `That release tells this page no figures, so the totals are incomplete. ${leaders}`,
  };
};

const hotShards: Rule = ({ shards }) => {
  const hot = shards.filter(({ isHot }) => isHot);
  if (hot.length === 0) return null;
  const loadOf = (some: readonly ConsoleShard[]) =>
    some.reduce((n, { load }) => n + (load ?? 0), 0);
  const share = percent(loadOf(hot) / loadOf(shards));
  return {
    level: 'attention',
    title: `${subject('shard', indexes(hot), 'is', 'are')} much busier than the others`,
    detail: `${hot.length === 1 ? 'It runs' : 'They run'} ${count(loadOf(hot))} commands per second, ${share} of all. Look for a popular key or hash tag: more machines do not spread it.`,
  };
};

const reshard: Rule = ({ resharding }) => {
  if (resharding === null) return null;
  const change = fromTo(resharding);
  if (resharding.waiting !== null) {
    const reason = capital(resharding.waiting.replace(/\.?$/, '.'));
    const detail = `${reason} It goes on by itself, unless you run “kiwi reshard --stop”.`;
    return { level: 'attention', title: `The change ${change} waits`, detail };
  }
  return {
    level: 'changing',
    title: `The cluster is changing ${change}`,
    detail: 'Reads and writes continue. “kiwi reshard” shows the time that is left.',
  };
};

const rebalance: Rule = ({ moves: [move, ...later] }) => {
  if (move === undefined || move.stage === 'planned') return null;
  const rest = later.length === 0 ? '' : ` ${plural(later.length, 'more move')} to go.`;
  return {
    level: 'changing',
    title: titleOf(move),
    detail: `Every shard has a leader, and reads and writes continue.${rest}`,
  };
};

function titleOf({ shard, from, to }: ConsoleMove): string {
  if (to === null) return `Shard ${shard} is leaving machine ${from}`;
  if (from === null) return `Shard ${shard} is being copied to machine ${to}`;
  return `Shard ${shard} is moving from machine ${from} to machine ${to}`;
}

/** The worst comes first. */
const rules: readonly Rule[] = [
  withoutCluster,
  stoppedShards,
  unreachableProcesses,
  problems,
  withoutShards,
  earlierRelease,
  reshard,
  hotShards,
  rebalance,
];

/** Whether a cluster with shards is healthy, in one line, and what follows from it. */
export function shardsVerdictOf(update: ShardsUpdate): Verdict {
  for (const rule of rules) {
    const verdict = rule(update);
    if (verdict !== null) return verdict;
  }
  const { shards, machines, moves } = update;
  const due =
    moves.length === 0 ? '' : ` “kiwi rebalance” has ${plural(moves.length, 'move')} to make.`;
  const slots = shards.map(slotsIn);
  const isEven = Math.max(...slots) - Math.min(...slots) <= 1;
  const uneven = isEven ? '' : ' The shares of slots are unequal, and “kiwi reshard” says why.';
  const where = `on ${plural(machines.length, 'machine')}`;
  return {
    level: 'healthy',
    title:
      shards.length === 1
        ? `The only shard ${where} is healthy`
        : `All ${shards.length} shards ${where} are healthy`,
    detail: reserve(update) + due + uneven,
  };
}

function reserve({ shards }: ShardsUpdate): string {
  const spare = Math.min(...shards.map(spareVoters));
  if (spare > 0) {
    return `${spare === 1 ? 'One machine' : `${spare} machines`} may fail, and every shard keeps its majority.`;
  }
  const exposed = indexes(shards.filter((shard) => spareVoters(shard) <= 0));
  return `${subject('shard', exposed, 'stops', 'stop')} if one more voter fails.`;
}
