import { wholeNumber } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';
import type { EncodedFrame } from './frame-source.ts';

/** A part of an upload. Its bytes follow it unencoded, so they never become a string. */
export const chunkFrame = new FrameKind({
  name: 'KIWI.PART',
  fields: { upload: wholeNumber, totalBytes: wholeNumber, offset: wholeNumber, bytes: wholeNumber },
  apply: ({ uploads }, { upload, totalBytes, offset }, { batch, frame }) =>
    uploads.add(batch.origin, upload, totalBytes, offset, frame.part as Buffer, frame.allParts),
});

/** Returns the part that begins at `offset`, with its bytes. */
export function chunkOf(
  upload: number,
  allParts: Buffer,
  offset: number,
  bytesMax: number,
): EncodedFrame {
  const part = allParts.subarray(offset, offset + bytesMax);
  const head = chunkFrame.of({ upload, totalBytes: allParts.length, offset, bytes: part.length });
  return { ...head, part, allParts, frame: Buffer.concat([head.frame, part]) };
}

/** Runs the frames of an upload, from its own database on. It tells whether they are complete. */
export const uploadedFrame = new FrameKind({
  name: 'KIWI.UPLOADED',
  fields: { upload: wholeNumber },
  apply({ uploads }, { upload }, { batch, tell }: Place<boolean>) {
    const frames = uploads.take(batch.origin, upload);
    tell(frames !== null);
    batch.source.insert(frames);
  },
});

/** Nobody completes this upload. */
export const abortFrame = new FrameKind({
  name: 'KIWI.ABORT',
  fields: { node: wholeNumber, incarnation: wholeNumber, upload: wholeNumber },
  apply: ({ uploads }, { upload, ...run }) => uploads.abort(run, upload),
});
