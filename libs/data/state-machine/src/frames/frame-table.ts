import { EntryFormatError } from '../entry/batch-header.ts';
import { isPrefixFrame, selectFrame, stampFrame } from '../entry/prefix-frames.ts';
import * as allFrames from './all-frames.ts';
import { wholeNumber } from './fields.ts';
import { FrameKind } from './frame-kind.ts';

type AnyKind = Omit<FrameKind<unknown>, 'of'>;

const kinds = new Map<string, AnyKind>();
for (const kind of Object.values(allFrames)) {
  if (kind instanceof FrameKind) kinds.set(kind.name, kind);
}

/** Whether this is a frame of the log itself and no command. */
export function isLogFrame(name: string): boolean {
  return name === selectFrame || name.startsWith('KIWI.');
}

/** Returns undefined for a command, for a prefix, and for a frame of a later release. */
export function findKind(name: string): AnyKind | undefined {
  return kinds.get(name);
}

/** @throws EntryFormatError when this release does not know the frame */
export function kindOf(name: string): AnyKind {
  const kind = kinds.get(name);
  if (kind !== undefined) return kind;
  throw new EntryFormatError(
    `log entry holds the frame '${name}', which this release does not know`,
  );
}

/** @throws EntryFormatError when this release does not know the frame, or it is malformed */
export function checkLogFrame(args: readonly string[], argumentCount: number): void {
  const [name = '', first = ''] = args;
  const isValid = isPrefixFrame(name)
    ? argumentCount === 2 && (name === stampFrame || wholeNumber.accepts?.(first))
    : kindOf(name).accepts(args, argumentCount);
  if (!isValid) throw new EntryFormatError(`log entry holds a malformed frame '${name}'`);
}
