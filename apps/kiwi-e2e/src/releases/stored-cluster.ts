import { isFree, KiwiCluster, KiwiProcess, waitUntil } from '@kiwi/test-cluster';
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
  backup: [],
  'disk-backup': onDisk,
} satisfies Record<string, readonly string[]>;

export type Kind = keyof typeof flagsOfKinds;

export function kindNamed(name: string): Kind {
  if (!(name in flagsOfKinds)) throw new Error(`"${name}" is no kind of recorded data`);
  return name as Kind;
}

/** The archive of such a kind holds a backup instead of a data directory. */
export const isBackup = (kind: Kind): boolean => kind.endsWith('backup');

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
  const nodes = ports
    .slice(0, kind === 'three' ? 3 : 1)
    .map(
      (port, i) =>
        new KiwiProcess(port, [
          `--port=${port}`,
          '--binding=127.0.0.1',
          '--enable-debug-command=local',
          `--cluster-enabled=${kind === 'three'}`,
          `--cluster-node-id=${i + 1}`,
          `--cluster-data-dir=${directory}`,
          ...flagsOfKinds[kind],
          ...flags,
        ]),
    );
  for (const node of nodes) node.variables = clock;
  return new KiwiCluster(nodes, directory);
}
