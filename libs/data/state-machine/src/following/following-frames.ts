import { encodeCommand } from '@kiwi/resp-protocol';
import type { FollowedPiece, StreamPosition } from './followed-redis.ts';

/**
 * Log frames about the Redis that the cluster follows; see `FollowedRedis`. The command REPLICAOF
 * chooses it.
 *
 *     KIWI.LINK     <link> <fault>    a leader opens a link, or says why it has none
 *     KIWI.HALT     <link> <fault>    ends the link for good; needs the second revision
 *     KIWI.RESYNC   <link> <replication id>  deletes all data; the Redis sends its own
 *     KIWI.SYNCED   <link> <offset> <database> <replication id>   the data are complete up to there
 *     KIWI.FOLLOWED <n> <from> <to> <database> <link>  the next n commands come from the Redis
 */
export const linkFrame = 'KIWI.LINK';
export const haltFrame = 'KIWI.HALT';
export const resyncFrame = 'KIWI.RESYNC';
export const syncedFrame = 'KIWI.SYNCED';
export const followedFrame = 'KIWI.FOLLOWED';

/** The arguments of the frames about links. */
export const followingArguments = {
  link: (link: string, fault: string) => [linkFrame, link, fault],
  halt: (link: string, fault: string) => [haltFrame, link, fault],
  resync: (link: string, replicationId: string) => [resyncFrame, link, replicationId],
  synced: (link: string, { offset, database, replicationId }: StreamPosition) => [
    ...[syncedFrame, link, String(offset), String(database), replicationId],
  ],
} as const;

/** @param commandCount the number of command frames that follow and belong to the piece */
export function encodeFollowed(piece: FollowedPiece, commandCount: number): Buffer {
  const { link, from, to, database } = piece;
  const numbers = [commandCount, from, to, database];
  return encodeCommand([followedFrame, ...numbers.map(String), link]);
}

export function readFollowed(args: readonly string[]): FollowedPiece & { commandCount: number } {
  const [commandCount = 0, from = 0, to = 0, database = 0] = args.slice(1, 5).map(Number);
  return { commandCount, from, to, database, link: args[5] ?? '' };
}
