import { encodeCommand } from '@kiwi/resp-protocol';
import type { Answers } from './presence.ts';
import type { Publication } from './transaction.ts';
import type { Incarnation } from './watches.ts';

/**
 * Log frames about connections, between those of commands. The names are not commands, so clients
 * cannot send them. `following/followed-redis.ts` has further ones.
 *
 *     KIWI.WATCH   <watcher> <key>...     in the database of the last SELECT
 *     KIWI.UNWATCH <watcher>
 *     KIWI.EXEC    <watcher or -> <n>     the next n commands are a transaction
 *     KIWI.PUBLISH <0 or 1> <channel> <message>   in a transaction: a message; 1: shard channel
 *     KIWI.AFTER   <positions>            what subscribers get before the entry's next messages
 *     KIWI.BLOCK   <id> [<name> <forwarder> <0 or 1>]   the next command may wait; see `Wait`
 *     KIWI.UNBLOCK <id>                   ends the wait: CLIENT UNBLOCK, or a lost client
 *     KIWI.TIMEOUT <id>                   ends the wait, unless elements are reserved for it
 *     KIWI.PRESENT <term> <until> <home>...    who has answered the batch's node; see `Answers`
 *     KIWI.TAKE    <id>                   the wait takes the elements that are reserved for it
 *     KIWI.DELIVERED <name>...            the clients of these pops have their replies
 *     KIWI.PUTBACK <name>                 the client of this pop never gets its reply
 *     KIWI.GONE    <node> <incarnation>   the clients of this incarnation of a node are gone
 *     KIWI.FULL                           memory was full when the next command was submitted
 *     KIWI.EVICT   <any or volatile> <key>...   deletes these keys to free memory
 *     KIWI.PART    <upload> <total> <offset> <bytes>   see `Uploads`
 *     KIWI.UPLOADED <upload>                    runs the frames of this upload
 *     KIWI.EFFECTS <id> <ms>              begins or prolongs the stream of effects
 *     KIWI.CLUSTER <id>                   the id of the cluster; only the first one counts
 *     KIWI.ABORT   <node> <incarnation> <upload>   nobody completes this upload
 *
 * A transaction runs only if the keys that <watcher> watches are unchanged. KIWI.EVICT with
 * `volatile` deletes only keys that have a deadline. KIWI.PART announces a part of a large
 * command's frames, which have <total> bytes. The <bytes> of the part follow it unencoded, so they
 * are never converted to a string. KIWI.UPLOADED runs the frames in the database of the last
 * SELECT.
 */
export const watchFrame = 'KIWI.WATCH';
export const unwatchFrame = 'KIWI.UNWATCH';
export const execFrame = 'KIWI.EXEC';
export const publishFrame = 'KIWI.PUBLISH';
export const afterFrame = 'KIWI.AFTER';
export const blockFrame = 'KIWI.BLOCK';
export const unblockFrame = 'KIWI.UNBLOCK';
export const timeOutFrame = 'KIWI.TIMEOUT';
export const presentFrame = 'KIWI.PRESENT';
export const takeFrame = 'KIWI.TAKE';
export const deliveredFrame = 'KIWI.DELIVERED';
export const putBackFrame = 'KIWI.PUTBACK';
export const goneFrame = 'KIWI.GONE';
export const fullFrame = 'KIWI.FULL';
export const evictFrame = 'KIWI.EVICT';
export const chunkFrame = 'KIWI.PART';
export const uploadedFrame = 'KIWI.UPLOADED';
export const abortFrame = 'KIWI.ABORT';
export const clusterFrame = 'KIWI.CLUSTER';
export const effectsFrame = 'KIWI.EFFECTS';

/** Whether a frame is one of these. */
export function isSessionFrame(name: string): boolean {
  return name.startsWith('KIWI.');
}

export function encodeWatch(watcher: number, keys: readonly string[]): Buffer {
  return encodeCommand([watchFrame, String(watcher), ...keys]);
}

export function encodeUnwatch(watcher: number): Buffer {
  return encodeCommand([unwatchFrame, String(watcher)]);
}

export function encodePublish({ isSharded, channel, message }: Publication): Buffer {
  return encodeCommand([publishFrame, isSharded ? '1' : '0', channel, message]);
}

export function encodeAfter(positions: string): Buffer {
  return encodeCommand([afterFrame, positions]);
}

/** What a node says about a command that may wait. Without a name, only the id is logged. */
export interface Wait {
  readonly id: number;
  /** `TakenElements` keeps what the command removes under this name, unless it is empty. */
  readonly name: string;
  /** See `Home`. */
  readonly forwarder: number;
  /** Whether the node submits it again, so that its client may have gone since. */
  readonly isRepeated: boolean;
}

export function encodeBlock(
  id: number,
  { name = '', forwarder = 0, isRepeated = false }: Partial<Wait> = {},
): Buffer {
  if (name === '') return encodeCommand([blockFrame, String(id)]);
  return encodeCommand([blockFrame, String(id), name, String(forwarder), isRepeated ? '1' : '0']);
}

export function readBlock([, id, name = '', forwarder, isRepeated]: readonly string[]): Wait {
  return {
    id: Number(id),
    name,
    forwarder: Number(forwarder) || 0,
    isRepeated: isRepeated === '1',
  };
}

export function encodeUnblock(id: number): Buffer {
  return encodeCommand([unblockFrame, String(id)]);
}

export function encodeTimeOut(id: number): Buffer {
  return encodeCommand([timeOutFrame, String(id)]);
}

export function encodePresent({ term, untilMs, homes }: Answers): Buffer {
  return encodeCommand([presentFrame, String(term), String(untilMs), ...homes]);
}

export function readPresent([, term, untilMs, ...homes]: readonly string[]): Answers {
  return { term: Number(term), untilMs: Number(untilMs), homes };
}

export function encodeTake(id: number): Buffer {
  return encodeCommand([takeFrame, String(id)]);
}

export function encodeDelivered(names: readonly string[]): Buffer {
  return encodeCommand([deliveredFrame, ...names]);
}

export function encodePutBack(name: string): Buffer {
  return encodeCommand([putBackFrame, name]);
}

export function encodeGone({ node, incarnation }: Incarnation): Buffer {
  return encodeCommand([goneFrame, String(node), String(incarnation)]);
}

export function encodeFull(): Buffer {
  return encodeCommand([fullFrame]);
}

export function encodeEvict(isVolatile: boolean, keys: readonly string[]): Buffer {
  return encodeCommand([evictFrame, isVolatile ? 'volatile' : 'any', ...keys]);
}

/** Encodes the part of `frames` that begins at `offset`. */
export function encodeChunk(
  upload: number,
  frames: Buffer,
  offset: number,
  chunkBytes: number,
): Buffer {
  const part = frames.subarray(offset, offset + chunkBytes);
  const numbers = [upload, frames.length, offset, part.length];
  return Buffer.concat([encodeCommand([chunkFrame, ...numbers.map(String)]), part]);
}

export function encodeUploaded(upload: number): Buffer {
  return encodeCommand([uploadedFrame, String(upload)]);
}

export function encodeAbort({ node, incarnation }: Incarnation, upload: number): Buffer {
  return encodeCommand([abortFrame, String(node), String(incarnation), String(upload)]);
}

export function encodeCluster(id: string): Buffer {
  return encodeCommand([clusterFrame, id]);
}

/** @param durationMs how long the stream of effects goes on at least, by the log's clock */
export function encodeEffects(id: string, durationMs: number): Buffer {
  return encodeCommand([effectsFrame, id, String(durationMs)]);
}

/** A frame and its database. */
export interface SessionFrame {
  readonly db: number;
  readonly frame: Buffer;
}

/**
 * The frames of a transaction, which must stay together in one entry.
 * @param watcher the transaction runs only if this watcher's keys are unchanged; null: always
 */
export function transactionFrames(
  watcher: number | null,
  logged: readonly SessionFrame[],
): readonly SessionFrame[] {
  const name = watcher === null ? '-' : String(watcher);
  const frame = encodeCommand([execFrame, name, String(logged.length)]);
  return [{ db: logged[0]?.db ?? 0, frame }, ...logged];
}
