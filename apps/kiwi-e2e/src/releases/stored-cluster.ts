import { isFree, KiwiCluster, KiwiProcess, secretFlag, waitUntil } from '@kiwi/test-cluster';
import type { Variables } from './record-clock.ts';

/** Data directories contain the addresses of their members, so the ports are fixed. */
const ports = [21_951, 21_952, 21_953];

const onDisk = ['--storage-memory-bytes=0'];

/** The flags for each kind of recorded data. A record needs its kind for as long as it is kept. */
const flagsOfKinds = {
  one: [],
  users: [],
  documents: [],
  leveldb: ['--cluster-log-engine=leveldb'],
  disk: onDisk,
  three: [
    `--cluster-members=${ports.map((port, i) => `${i + 1}:127.0.0.1:${port}`).join()}`,
    '--cluster-heartbeat-interval-ms=50',
    '--cluster-election-timeout-min-ms=400',
    '--cluster-election-timeout-max-ms=800',
  ],
  shards: ['--shards=3'],
  pinned: ['--shards=2', '--pinned-databases=5'],
  resharded: ['--shards=3'],
  resharding: ['--shards=3'],
  aged: [],
  standby: [],
  backup: [],
  'disk-backup': onDisk,
  'encrypted-backup': [],
} satisfies Record<string, readonly string[]>;

/** The further flags of each node, for the kinds that are clusters. */
const flagsOfMembers: Partial<Record<Kind, readonly (readonly string[])[]>> = {
  three: [[], [], []],
  standby: [
    [`--cluster-members=1:127.0.0.1:${ports[0]}`],
    ['--standby', `--cluster-join=127.0.0.1:${ports[0]}`],
  ],
};

export type Kind = keyof typeof flagsOfKinds;

export function kindNamed(name: string): Kind {
  if (!(name in flagsOfKinds)) throw new Error(`"${name}" is no kind of recorded data`);
  return name as Kind;
}

/** The archive of such a kind holds a backup instead of a data directory. */
export const isBackup = (kind: Kind): boolean => kind.endsWith('backup');

export const isCluster = (kind: Kind): boolean => kind in flagsOfMembers;

/** Such a cluster was founded without shards, and has got them later. */
export const isResharded = (kind: Kind): boolean => kind.startsWith('reshard');

/** The nodes for a kind of data, not started yet. */
export async function storedCluster(
  kind: Kind,
  directory: string,
  clock: Variables,
  flags: readonly string[] = [],
): Promise<KiwiCluster> {
  const areFree = async () => (await Promise.all(ports.map(isFree))).every(Boolean);
  await waitUntil(`the ports ${ports.join(', ')} are free`, areFree, 60_000);
  const members = flagsOfMembers[kind];
  const nodes = ports.slice(0, members?.length ?? 1).map(
    (port, i) =>
      new KiwiProcess(port, [
        `--port=${port}`,
        '--binding=127.0.0.1',
        '--enable-debug-command=local',
        `--cluster-enabled=${members !== undefined}`,
        `--cluster-node-id=${i + 1}`,
        `--cluster-data-dir=${directory}`,
        ...flagsOfKinds[kind],
        // The sample has a user with a password.
        ...(members === undefined ? [] : [secretFlag]),
        ...(members?.[i] ?? []),
        ...flags,
      ]),
  );
  for (const node of nodes) node.variables = clock;
  return new KiwiCluster(nodes, directory);
}
