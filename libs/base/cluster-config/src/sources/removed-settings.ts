/** What to do about the settings of the previous release that are gone, by their flags. */
const remedies: ReadonlyMap<string, string> = new Map([
  ['cluster-secret-required', 'a member with a secret always demands it of the others'],
  ['cluster-bootstrap', 'a new cluster always waits for all of its first members'],
  ['raft-direct-streams', 'members always use gRPC'],
]);

/** Returns the fault for an unknown name that the previous release had, or null. */
export function removalOf(name: string): string | null {
  const reason = remedies.get(name.replaceAll(/[._]/g, '-'));
  return reason === undefined ? null : `unknown since Kiwi 2.0; remove it, because ${reason}`;
}
