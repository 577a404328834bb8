import { readFileSync } from 'node:fs';

/**
 * Files and connections that the node itself needs: log, checkpoints, connections to other nodes,
 * and those of Node.js.
 */
const ownFiles = 96;
/**
 * Connections allowed above `maxclients`, because they may come from other nodes or be HTTP
 * requests such as health checks.
 */
export const spareConnections = 64;

/** Maximum number of clients that leaves enough files and connections for the node itself. */
export function clientsAllowedBy(openFilesLimit: number): number {
  return Math.max(1, openFilesLimit - ownFiles - spareConnections);
}

/**
 * How many files and connections this process may have open. Node.js has already raised this limit
 * to the allowed maximum.
 */
export function openFilesLimit(): number {
  const limit = fromProc() ?? fromReport();
  return typeof limit === 'number' && Number.isFinite(limit) ? limit : Infinity;
}

function fromProc(): number | null {
  try {
    const found = /^Max open files +(\S+)/m.exec(readFileSync('/proc/self/limits', 'latin1'));
    return found === null ? null : Number(found[1]);
  } catch {
    return null;
  }
}

/** For systems other than Linux. It takes about 50 ms. */
function fromReport(): unknown {
  const report = process.report.getReport() as {
    userLimits?: { open_files?: { soft?: unknown } };
  };
  return report.userLimits?.open_files?.soft;
}
