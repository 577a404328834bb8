type Versions = Pick<NodeJS.ProcessVersions, 'node'>;

/** The release in `engines` of package.json, about which npm only warns. */
const oldestNodeJs = '26.4';

function rankOf(release: string): number {
  const [major = 0, minor = 0] = release.split('.').map(Number);
  return major * 1000 + minor;
}

const isOfNodeJs = (versions: Versions): boolean => !('bun' in versions || 'deno' in versions);

/** Bun and Deno take no flags for the heap, and report no collections. */
export const isNodeJs = isOfNodeJs(process.versions);

/**
 * Says why Kiwi cannot run here, or returns null. An older Node.js would fail only when Kiwi first
 * uses a function that it lacks. The release that Bun and Deno report says little about theirs.
 */
export function runtimeProblem(versions: Versions = process.versions): string | null {
  if (!isOfNodeJs(versions) || rankOf(versions.node) >= rankOf(oldestNodeJs)) return null;
  return `Kiwi needs Node.js ${oldestNodeJs} or newer, but this is Node.js ${versions.node}.`;
}
