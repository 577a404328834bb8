import { EntryFormatError } from '../entry/batch-header.ts';
import {
  followedFrame,
  haltFrame,
  linkFrame,
  resyncFrame,
  syncedFrame,
} from '../following/followed-redis.ts';
import {
  abortFrame,
  afterFrame,
  blockFrame,
  clusterFrame,
  deliveredFrame,
  effectsFrame,
  evictFrame,
  execFrame,
  fullFrame,
  goneFrame,
  isSessionFrame,
  chunkFrame,
  presentFrame,
  publishFrame,
  putBackFrame,
  takeFrame,
  timeOutFrame,
  unblockFrame,
  unwatchFrame,
  uploadedFrame,
  watchFrame,
} from '../sessions/session-frames.ts';
import { pinFrame } from '../shards/pinned-databases.ts';

export const selectFrame = 'SELECT';

interface FrameShape {
  /** The number of arguments with the name; negative: a minimum. */
  readonly arity: number;
  /** Positions of arguments that are whole numbers. */
  readonly numbers: readonly number[];
}

const shapes: ReadonlyMap<string, FrameShape> = new Map([
  [selectFrame, { arity: 2, numbers: [1] }],
  [watchFrame, { arity: -2, numbers: [1] }],
  [unwatchFrame, { arity: 2, numbers: [1] }],
  [execFrame, { arity: 3, numbers: [2] }],
  [publishFrame, { arity: 4, numbers: [] }],
  [afterFrame, { arity: 2, numbers: [] }],
  [blockFrame, { arity: -2, numbers: [1] }],
  [unblockFrame, { arity: 2, numbers: [1] }],
  [timeOutFrame, { arity: 2, numbers: [1] }],
  [presentFrame, { arity: -4, numbers: [1] }],
  [takeFrame, { arity: 2, numbers: [1] }],
  [deliveredFrame, { arity: -2, numbers: [] }],
  [putBackFrame, { arity: 2, numbers: [] }],
  [goneFrame, { arity: 3, numbers: [1, 2] }],
  [fullFrame, { arity: 1, numbers: [] }],
  [evictFrame, { arity: -2, numbers: [] }],
  [chunkFrame, { arity: 5, numbers: [1, 2, 3, 4] }],
  [uploadedFrame, { arity: 2, numbers: [1] }],
  [clusterFrame, { arity: 2, numbers: [] }],
  [effectsFrame, { arity: 3, numbers: [2] }],
  [abortFrame, { arity: 4, numbers: [1, 2, 3] }],
  [pinFrame, { arity: -3, numbers: [2] }],
  [linkFrame, { arity: 3, numbers: [] }],
  [haltFrame, { arity: 3, numbers: [] }],
  [resyncFrame, { arity: 3, numbers: [] }],
  [syncedFrame, { arity: 5, numbers: [2, 3] }],
  [followedFrame, { arity: 6, numbers: [1, 2, 3, 4] }],
]);

/** Whether this is a frame of the log itself and no command. */
export function isLogFrame(name: string): boolean {
  return name === selectFrame || isSessionFrame(name);
}

/** @throws EntryFormatError when this release does not know the frame, or it is malformed */
export function checkLogFrame(args: readonly string[], argumentCount: number): void {
  const [name = ''] = args;
  const shape = shapes.get(name);
  if (shape === undefined) {
    throw new EntryFormatError(
      `log entry holds the frame '${name}', which this release does not know`,
    );
  }
  const { arity, numbers } = shape;
  const isComplete = arity >= 0 ? argumentCount === arity : argumentCount >= -arity;
  if (isComplete && numbers.every((position) => isWholeNumber(args[position] ?? ''))) return;
  throw new EntryFormatError(`log entry holds a malformed frame '${name}'`);
}

const isWholeNumber = (text: string): boolean =>
  /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text));
