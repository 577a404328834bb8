import { execFrame } from '../frames/all-frames.ts';
import type { EncodedFrame } from '../frames/frame-source.ts';

export type FrameBytes = Pick<EncodedFrame, 'db' | 'frame'>;

export function transactionFrames(
  watcher: number | null,
  logged: readonly FrameBytes[],
): FrameBytes[] {
  return [execFrame.of({ watcher, count: logged.length, guard: [] }, logged[0]?.db), ...logged];
}
