// What the pods of the Helm chart run. Each command gets the first three pods, which always exist.
import { lookup } from 'node:dns/promises';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { CliError, unlessFailed } from '../cli-error.ts';
import type { Target } from '../node/target.ts';
import type { Output } from '../output.ts';
import { planOf } from '../pod/pod-id.ts';
import type { Plan, Pod } from '../pod/pod-id.ts';
import { askPods, ordinalOf } from '../pod/roster.ts';
import { removeMember } from './change-members.ts';
import { takeSteps } from './rebalance.ts';

const retryMs = 1_000;

/**
 * Waits until the pod knows its id. The data of a member that was removed are deleted.
 * @param main the pods of the main site, if this one belongs to a standby site
 */
export async function planPod(
  founders: readonly Target[],
  main: readonly Target[],
  pod: Pick<Pod, 'ordinal' | 'restores'>,
  volume: string,
  log: Output,
): Promise<Plan> {
  const storedId = await storedIdOf(volume);
  const others = founders.filter((_, ordinal) => ordinal !== pod.ordinal);
  const awaited = main.length > 0 ? 'the main site' : 'the first three';
  for (let attempt = 0; ; attempt++) {
    const answers = await askPods([...others, ...main], founders[0]);
    const plan = planOf({ ...pod, storedId, isStandby: main.length > 0 }, answers);
    if (plan !== null) {
      if (storedId === null || storedId === plan[0]) return plan;
      log.write(`Member ${storedId} was removed, so this pod joins again with an empty volume.\n`);
      for (const name of [`node-${storedId}`, 'node-id'])
        await rm(join(volume, name), { recursive: true, force: true });
      return plan;
    }
    if (attempt % 30 === 0) log.write(`This pod has no data, and waits for ${awaited}.\n`);
    await pause(retryMs);
  }
}

/** The chart of Kiwi 1.2 has written the id into a file, too. */
async function storedIdOf(volume: string): Promise<number | null> {
  const names = await readdir(volume);
  const ids = names.flatMap((name) => /^node-(\d+)$/.exec(name)?.slice(1).map(Number) ?? []);
  if (ids.length < 2) return ids[0] ?? null;
  const noted = Number(await readFile(join(volume, 'node-id'), 'utf8').catch(() => ''));
  if (ids.includes(noted)) return noted;
  throw new CliError(`${volume} has the data of the members ${ids.join(', ')}. Keep only one.`);
}

/** Waits until a new pod has joined, and gives it its share of the shards. */
export async function settlePod(founders: readonly Target[], ordinal: number, log: Output) {
  for (; ; await pause(retryMs)) {
    const [roster] = await askPods(founders);
    const hasJoined = roster?.members.some((member) => member.ordinal === ordinal);
    if (!roster?.hasLeader || !hasJoined) continue;
    if (!roster.hasShards || (await unlessFailed(takeSteps(roster.target, log))) !== null) return;
  }
}

/**
 * Removes the members of a pod and of all later ones, before Kubernetes stops them.
 * @param surplus the host name of that pod, which need not exist
 */
export async function shrink(founders: readonly Target[], surplus: string, log: Output) {
  const [roster] = await askPods(founders);
  if (roster === undefined || roster.members.length === 0) {
    // An upgrade that repairs a cluster must pass.
    if (!(await mayExist(surplus))) return;
    throw new CliError(
      `No member answers, so ${surplus} cannot be removed. Repair the cluster first.`,
    );
  }
  const leaving = roster.members.filter(
    ({ ordinal }) => ordinal >= ordinalOf(surplus, roster.target),
  );
  for (const { id } of leaving)
    await removeMember(roster.target, String(id), (_, text) => log.write(`${text()}\n`), log);
  if (leaving.length > 0 && roster.hasShards) await takeSteps(roster.target, log);
}

/** A name server that does not answer says nothing about the pod. */
function mayExist(host: string): Promise<boolean> {
  const isInDoubt = ({ code }: NodeJS.ErrnoException) => code !== 'ENOTFOUND';
  return lookup(host).then(() => true, isInDoubt);
}
