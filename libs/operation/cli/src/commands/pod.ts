// What the pods of the Helm chart run. Each command gets the first three pods, which always exist.
import { lookup } from 'node:dns/promises';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { realDisk, storedClusterId } from '@kiwi/data-directory';
import { CliError, unlessFailed } from '../cli-error.ts';
import type { Target } from '../node/target.ts';
import type { Output } from '../output.ts';
import { isOfOtherFounder, planOf } from '../pod/pod-id.ts';
import type { Plan, Pod } from '../pod/pod-id.ts';
import { askPods, ordinalOf } from '../pod/roster.ts';
import type { Answer } from '../pod/roster.ts';
import { removeMember } from './change-members.ts';
import { takeSteps } from './rebalance.ts';

const retryMs = 1_000;

/** Whom a pod can ask about its cluster. */
export interface PodPeers {
  readonly founders: readonly Target[];
  /** The pods of the main site, if this one belongs to a standby site. */
  readonly main: readonly Target[];
  /** Resolves with an empty text if the node does not answer, or knows no cluster. */
  readonly clusterIdAt: (address: string) => Promise<string>;
}

/** Waits until the pod knows its id. The data of a member that was removed are deleted. */
export async function planPod(
  { founders, main, clusterIdAt }: PodPeers,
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
      if (storedId === null) return plan;
      if (storedId !== plan[0]) {
        await checkSameCluster(volume, storedId, answers[0], clusterIdAt);
        await deleteRemoved(volume, storedId, log);
      } else if (isOfOtherFounder(storedId, pod.ordinal)) {
        throw new CliError(
          `${volume} has the data of member ${storedId}, which belong to pod ${storedId - 1}. ` +
            'Give each pod its own volume.',
        );
      }
      return plan;
    }
    if (attempt % 30 === 0) log.write(`This pod has no data, and waits for ${awaited}.\n`);
    await pause(retryMs);
  }
}

/** Ids repeat between clusters, so a removal says nothing about the data of another one. */
async function checkSameCluster(
  volume: string,
  id: number,
  roster: Answer | undefined,
  clusterIdAt: PodPeers['clusterIdAt'],
): Promise<void> {
  const stored = await storedClusterId(join(volume, `node-${id}`), realDisk);
  if (stored === '') return;
  const answers = await Promise.all(roster?.addresses.map(clusterIdAt) ?? []);
  const named = new Set(answers.filter((one) => one !== ''));
  if (named.size === 1 && named.has(stored)) return;
  const others = named.size === 0 ? 'do not name theirs' : `belong to ${[...named].join(' and ')}`;
  throw new CliError(
    `${volume} has the data of member ${id} of the cluster ${stored}, and the other pods ` +
      `${others}. If you do not need these data, delete the volume.`,
  );
}

async function deleteRemoved(volume: string, id: number, log: Output): Promise<void> {
  log.write(`Member ${id} was removed, so this pod joins again with an empty volume.\n`);
  for (const name of [`node-${id}`, 'node-id'])
    await rm(join(volume, name), { recursive: true, force: true });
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

/** Waits until a new pod has joined, and moves copies to it from the pods that have more. */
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
 * @param loadFounders fails if the Secrets do not exist yet, because the same upgrade creates them
 * @param surplus the host name of that pod, which need not exist
 */
export async function shrink(
  loadFounders: () => Promise<readonly Target[]>,
  surplus: string,
  log: Output,
) {
  const [roster] = await loadFounders()
    .then(askPods)
    .catch(async (error: unknown) => {
      if (await mayExist(surplus)) throw error;
      return [];
    });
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
