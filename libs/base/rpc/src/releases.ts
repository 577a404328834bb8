/** The release that this process announces to its peers. Patch releases do not differ for them. */
export const ownRelease = '1.4';
/** Only consecutive releases work together. Each release raises this; see CONTRIBUTING.md. */
export const previousRelease = '1.3';

interface Peer {
  readonly release?: string | undefined;
  readonly logFeatures?: readonly string[] | undefined;
}

/** Release 1.2 announces no number, so its newest log feature identifies it. */
export function releaseOf({ release, logFeatures = [] }: Peer): string {
  return release ?? (logFeatures.includes('sixthRevision') ? '1.2' : '1.1 or older');
}

/** Why this process does not work with a peer, or null. A newer peer decides for itself. */
export function objectionToRelease(peer: Peer): string | null {
  const release = releaseOf(peer);
  if (release.localeCompare(previousRelease, 'en', { numeric: true }) >= 0) return null;
  return `runs Kiwi ${release}, but ${ownRelease} needs ${previousRelease} or newer; upgrade one release at a time`;
}
