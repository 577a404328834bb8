import { KiwiError, operationError } from '@kiwi/kernel';
import { unknownCluster } from './node-data-reader.ts';
import type { RestoreSource } from './restore-source.ts';
import type { ClusterFiles } from './stored-cluster.ts';

/**
 * Takes each shard from the directory whose log is the most up to date, as an election would. That
 * log has every committed entry that any of the others has.
 */
export function newestCopies(all: readonly ClusterFiles[]): ClusterFiles {
  const named = all.flatMap(({ groups }) => groups);
  const groups = new Map(named.map((group) => [`${group.index}.${group.generation}`, group]));
  return {
    foundingCount: all.find(({ groups: own }) => own.length > 0)?.foundingCount ?? 1,
    groups: [...groups.values()],
    async open(group) {
      const opened: (RestoreSource | KiwiError)[] = [];
      let newest: RestoreSource | KiwiError | undefined;
      try {
        for (const files of all) opened.push(await files.open(group));
        return (newest = newestOf(opened));
      } finally {
        for (const one of opened)
          if (one !== newest && !(one instanceof KiwiError)) await one.close?.();
      }
    },
  };
}

/** A member that waits to be rebuilt has an empty log, which must not pass for an empty shard. */
export function withoutEmptyLogs(files: ClusterFiles): ClusterFiles {
  const open: ClusterFiles['open'] = async (group) => {
    const source = await files.open(group);
    if (source instanceof KiwiError || source.node?.last.index !== 0) return source;
    await source.close?.();
    const advice = 'Add the directory of another member, or restore the backup.';
    return operationError(`${source.node.directory} has received no data yet. ${advice}`);
  };
  return { foundingCount: files.foundingCount, groups: files.groups, open };
}

function newestOf(opened: readonly (RestoreSource | KiwiError)[]): RestoreSource | KiwiError {
  const judged = opened.map((one) => (one instanceof KiwiError ? one : (flawOf(one) ?? one)));
  const sources = judged.filter((one): one is RestoreSource => !(one instanceof KiwiError));
  if (opened.length > 1 && sources.some(({ node }) => node === undefined))
    throw operationError('Several sources must all be data directories of stopped nodes.');
  const ids = new Set(sources.map(({ clusterId }) => clusterId));
  ids.delete(unknownCluster);
  if (ids.size > 1)
    throw operationError(`The directories belong to different clusters: ${[...ids].join(', ')}.`);
  const lastOf = ({ node }: RestoreSource) => node?.last ?? { term: 0, index: 0 };
  sources.sort((a, b) => lastOf(b).term - lastOf(a).term || lastOf(b).index - lastOf(a).index);
  return sources[0] ?? (judged[0] as KiwiError);
}

function flawOf({ node }: RestoreSource): KiwiError | null {
  if (node === undefined || (node.last.index > 0 && !node.isDiverged)) return null;
  const flaw = node.isDiverged ? 'differs from the other members' : 'has received no data yet';
  return operationError(`${node.directory} ${flaw}. Use another standby, or restore the backup.`);
}
