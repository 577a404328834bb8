import { encodeCommand } from '@kiwi/resp-protocol';
import type { RequestParser } from '@kiwi/resp-protocol';

/** A copy of the current command's frame, because the socket's memory must not be kept for long. */
export function ownFrame(args: readonly string[], parser: RequestParser): Buffer {
  const { inline, frame, frameStart, frameEnd } = parser;
  return inline ? encodeCommand(args) : Buffer.from(frame.subarray(frameStart, frameEnd));
}
