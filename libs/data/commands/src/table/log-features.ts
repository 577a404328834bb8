/**
 * Parts of the log format that some releases do not support. A node stops at an entry that it
 * cannot decode, so a leader appends one only when every member supports its feature. The names are
 * sent to other nodes and must never be reused. The files named here are in `@kiwi/state-machine`.
 *
 * - `clock`: entries that set the log's clock back (`entry/control-entries.ts`).
 * - `uploads`: large commands in parts (`sessions/uploads.ts`).
 * - `scripts`: EVAL, EVALSHA and SCRIPT (`scripts/script-commands.ts`).
 * - `users`: users and what they may do (`users/user-commands.ts`).
 * - `clusterId`: the id of the cluster (`cluster-identity.ts`).
 * - `effects`: the stream for Redis replicas (`effects/effect-stream.ts`).
 * - `following`: the Redis that the cluster follows (`following/followed-redis.ts`).
 * - `secondRevision`: the rules of `revision.second`, and entries that enable features
 *   (`entry/control-entries.ts`).
 * - `thirdRevision`: the rules of `revision.third`, and checkpoints with packed values or runs.
 * - `sizeLimits`: scripts obey the limits of size for data on disk, and from `revision.fourth` on
 *   all commands do. The leader enables it only if a member has a budget or such data.
 * - `reservations`: a wait takes an element only after its home has shown that it is alive
 *   (`sessions/waiter-service.ts`).
 * - `messageOrder`: KIWI.AFTER (`frames/transaction-frames.ts`).
 * - `pinnedDatabases`: the databases that stay in shard 0 (`shards/pinned-databases.ts`).
 * - `fourthRevision`: the rules of `revision.fourth`.
 * - `fifthRevision`: the rules of `revision.fifth`.
 * - `movingSlots`: the frames that change the number of shards and move slots (`moves/`).
 * - `indexes`: the definitions of search indexes (`indexes/`). The first definition enables it.
 * - `sixthRevision`: the rules of `revision.sixth`, and the frames that came with Kiwi 1.2.
 * - `seventhRevision`: the rules of `revision.seventh`, and the frames and stored formats that came
 *   with Kiwi 1.3.
 * - `eighthRevision`: the rules of `revision.eighth`, and the frames and stored formats that came
 *   with Kiwi 1.4.
 * - `ninthRevision`: the rules of `revision.ninth`, and the frames and stored formats that came
 *   with Kiwi 2.0.
 */
export const logFeatures = [
  'clock',
  'uploads',
  'scripts',
  'users',
  'clusterId',
  'effects',
  'following',
  'secondRevision',
  'thirdRevision',
  'sizeLimits',
  'reservations',
  'messageOrder',
  'pinnedDatabases',
  'fourthRevision',
  'fifthRevision',
  'movingSlots',
  'indexes',
  'sixthRevision',
  'seventhRevision',
  'eighthRevision',
  'ninthRevision',
] as const;

export type LogFeature = (typeof logFeatures)[number];

export function isLogFeature(name: unknown): name is LogFeature {
  return logFeatures.includes(name as LogFeature);
}

/**
 * The features of this release, which a manual upgrade holds. Every peer supports the others,
 * because older ones are refused. Each release begins this list anew.
 */
export const newLogFeatures: readonly LogFeature[] = ['ninthRevision'];
