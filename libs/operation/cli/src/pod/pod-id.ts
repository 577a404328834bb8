import type { Roster } from './roster.ts';

/** So many pods bootstrap a cluster. */
const founders = 3;
/** The ids of a standby site lie above this, so that both sites can add pods at the same time. */
const standbyIdBase = 100;

export interface Pod {
  readonly ordinal: number;
  /** The id of the data on its volume, or null. */
  readonly storedId: number | null;
  /** Whether a new cluster begins with a backup. */
  readonly restores: boolean;
  /** Whether it belongs to a standby site, which never creates a cluster. */
  readonly isStandby?: boolean;
}

/** `restore`: it creates the cluster. `join`: it is new. `start`: anything else. */
export type Plan = readonly [id: number, action: 'start' | 'join' | 'restore'];

/**
 * Decides under which id a pod runs. Returns null while that cannot be known.
 * @param answers those of the other founders, the most trustworthy first
 */
export function planOf(
  { ordinal, storedId, restores, isStandby = false }: Pod,
  answers: readonly Roster[],
): Plan | null {
  const [roster] = answers;
  const isRemoved = (id: number) => roster?.hasLeader === true && roster.removed.includes(id);
  if (storedId !== null && !isRemoved(storedId)) return [storedId, 'start'];
  if (roster === undefined || roster.members.length === 0) {
    if (ordinal >= founders || isStandby) return null;
    if (!restores) return [ordinal + 1, 'start'];
    if (ordinal > 0) return [ordinal + 1, 'join'];
    // A silent founder may have newer data than the backup.
    return answers.length === founders - 1 ? [1, 'restore'] : null;
  }
  const own = roster.members.find((member) => member.ordinal === ordinal);
  if (own !== undefined) return [own.id, 'start'];
  if (!roster.hasLeader) return null;
  return [unusedId(ordinal, roster, isStandby ? standbyIdBase : 0), 'join'];
}

/** The chart gives each founder's id the address of one pod, so no other pod can use its data. */
export function isOfOtherFounder(storedId: number, ordinal: number): boolean {
  return storedId <= founders && storedId !== ordinal + 1;
}

/**
 * The nth pod that is no member gets the nth id that was never used. A pod that joins meanwhile
 * leaves both lists, so pods that start together never choose the same id.
 */
function unusedId(ordinal: number, { members, removed }: Roster, base: number): number {
  const used = new Set([...removed, ...members.map(({ id }) => id)]);
  const present = new Set(members.map((member) => member.ordinal));
  let id = base;
  for (let other = 0; other <= ordinal; other++) {
    if (!present.has(other)) while (used.has(++id));
  }
  return id;
}
