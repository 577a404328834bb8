/** The release that this process announces to its peers. Patch releases do not differ for them. */
export const ownRelease = '2.0';
/** Only consecutive releases work together. Each raises this: docs/contributing/releases.md. */
export const previousRelease = '1.4';

interface Peer {
  readonly release?: string | undefined;
  readonly logFeatures?: readonly string[] | undefined;
}

/** A greeting before 1.3 has no number. Neither has a node's identity, so a log feature tells. */
function releaseOf({ release, logFeatures = [] }: Peer): string {
  return release ?? (logFeatures.includes('eighthRevision') ? '1.4' : '1.3 or older');
}

/** Why this process does not work with a peer, or null. A newer peer decides for itself. */
export function objectionToRelease(peer: Peer): string | null {
  const release = releaseOf(peer);
  if (release.localeCompare(previousRelease, 'en', { numeric: true }) >= 0) return null;
  return `runs Kiwi ${release}, but ${ownRelease} needs ${previousRelease} or newer; upgrade one release at a time`;
}
