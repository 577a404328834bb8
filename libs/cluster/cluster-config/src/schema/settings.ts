import { backupSettings } from './sections/backup.ts';
import { checkpointSettings } from './sections/checkpoint.ts';
import { clusterSettings } from './sections/cluster.ts';
import { logSettings } from './sections/log.ts';
import { raftSettings } from './sections/raft.ts';
import { serverSettings } from './sections/server.ts';
import { storageSettings } from './sections/storage.ts';
import { tlsSettings } from './sections/tls.ts';
import type { Section, Setting } from './setting.ts';

/** One sentence per section, in the order used everywhere. */
export const sections: Readonly<Record<Section, string>> = {
  server: 'What the node listens on, and what its clients can use.',
  cluster: 'The members, and how fast they notice a failure.',
  tls: 'Encrypted connections, on the same ports as plain ones.',
  raft: 'Limits of the replicated log.',
  storage: 'How much of the data stays in memory.',
  checkpoint: 'When the node writes its state as a checkpoint, and how much log it keeps.',
  backup: 'A continuous copy of the data outside the cluster, for any moment of the last days.',
  log: 'What the node writes to its standard output.',
};

/** The schema: all settings. */
export const settings: readonly Setting[] = [
  ...serverSettings,
  ...clusterSettings,
  ...tlsSettings,
  ...raftSettings,
  ...storageSettings,
  ...checkpointSettings,
  ...backupSettings,
  ...logSettings,
];
