/** Names the database of the frames behind it. It is part of the format, and is not applied. */
export const selectFrame = 'SELECT';

/** Says the same about the epoch at which they were routed, which begins at 0; see `SlotGate`. */
export const epochFrame = 'KIWI.EPOCH';

/** Says the same about their stamp, which begins as `noStamp`. It needs the ninth revision. */
export const stampFrame = 'KIWI.USER';

/** The stamp of whatever no user has sent. It always passes. */
export const noStamp = '';

/** Whether a frame only says something about those behind it. It does not count as a command. */
export function isPrefixFrame(name: string | undefined): boolean {
  return name === selectFrame || name === epochFrame || name === stampFrame;
}
