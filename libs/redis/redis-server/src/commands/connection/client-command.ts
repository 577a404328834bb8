import { administrative, ordinary } from '../definitions.ts';

/** What the subcommands of CLIENT about the client's own connection have in common. */
export const forAll = {
  ...ordinary,
  group: 'connection',
  flags: ['noscript', 'loading', 'stale'],
  categories: ['slow', 'connection'],
} as const;

/** What the subcommands about all connections have in common. */
export const forAdmins = {
  ...administrative,
  group: 'connection',
  categories: ['admin', 'slow', 'dangerous', 'connection'],
} as const;

export const perConnection = 'O(N) for N connections.';

/** Limit for a client's name, and for the name and the version of its library. */
const lengthMax = 4096;

/** An error line if a name is too long, else null. */
export function refusalOfLongName(what: string, name: string): string | null {
  return name.length > lengthMax ? `ERR ${what} cannot be longer than ${lengthMax} bytes.` : null;
}

/** An error line if a client cannot have this name, else null. */
export function refusalOfClientName(name: string): string | null {
  return isValidClientName(name) ? refusalOfLongName('Client names', name) : invalidClientName;
}

const invalidClientName = 'ERR Client names cannot contain spaces, newlines or special characters.';

/** CLIENT LIST does not quote names, so only visible ASCII characters are allowed. */
export function isValidClientName(name: string): boolean {
  return /^[!-~]*$/.test(name);
}
