const lowerCaseBit = 0x20;

/** The first two letters of a name as a number, without regard to case. */
function initialsOf(name: string): number {
  return ((name.charCodeAt(0) | lowerCaseBit) << 8) | name.charCodeAt(1) | lowerCaseBit;
}

const evalInitials = initialsOf('eval');
const fcallInitials = initialsOf('fcall');

/**
 * Guesses the first key of a call, for prefetching. A lookup of the command would cost every call
 * more than a wrong guess costs a few.
 */
export function likelyFirstKey(args: readonly string[]): string | undefined {
  if (args.length < 4) return args[1];
  const initials = initialsOf(args[0] as string);
  return args[initials === evalInitials || initials === fcallInitials ? 3 : 1];
}
