import type { LargeList } from '../list-pages.ts';
import type { CheckpointMeta } from './checkpoint-meta.ts';

/** The version of this encoding. */
export const formatVersion = 3;
/**
 * The version for checkpoints with users. Older releases refuse it, because they would serve the
 * data without passwords.
 */
const formatVersionWithUsers = 4;
/**
 * The version for checkpoints of a cluster that follows a Redis. Older releases refuse it, because
 * they would accept writes.
 */
const formatVersionWithFollowing = 5;
/**
 * The version for checkpoints with enabled log features. Older releases refuse it, because they
 * would apply the entries after it by other rules.
 */
export const formatVersionWithFeatures = 6;
/**
 * The version for checkpoints with lists in pages. Older releases refuse it, because they would
 * load it without its users and scripts.
 */
export const formatVersionWithPages = 7;
export const formatVersions = [
  formatVersion,
  formatVersionWithUsers,
  formatVersionWithFollowing,
  formatVersionWithFeatures,
  formatVersionWithPages,
];

export type Fields = Readonly<Record<string, unknown>>;

export function withList(fields: Fields, list: LargeList, items: unknown): Fields {
  const [name = '', inner] = list.split('.');
  const value = inner === undefined ? items : { ...(fields[name] as Fields), [inner]: items };
  return { ...fields, [name]: value };
}

export function formatFor({ features, following, users }: CheckpointMeta): number {
  if (features.length > 0) return formatVersionWithFeatures;
  if (following !== null) return formatVersionWithFollowing;
  return users.length > 0 ? formatVersionWithUsers : formatVersion;
}

/** The advice for an unknown format. */
export function runAnother(release: string): string {
  return `Kiwi ${release} wrote it: run that release, or a newer one.`;
}
