import type { Declaration, ValueOf } from './declaration.ts';
import { backup } from './sections/backup.ts';
import { checkpoint } from './sections/checkpoint.ts';
import { cluster } from './sections/cluster.ts';
import { log } from './sections/log.ts';
import { raft } from './sections/raft.ts';
import { server } from './sections/server.ts';
import { storage } from './sections/storage.ts';
import { tls } from './sections/tls.ts';

/**
 * Each setting is declared here and nowhere else. Its type, its checks, its names, CONFIG,
 * `--help`, the sample file and the docs follow from that.
 */
const schema = { server, cluster, tls, raft, storage, checkpoint, backup, log };

export type Schema = typeof schema;
export type Section = keyof Schema;

/** One sentence per section, in the order used everywhere. */
export const sections: Readonly<Record<Section, string>> = {
  server: 'Ports, authentication, client limits and eviction.',
  cluster: 'Membership, sharding, the data directory and failure detection.',
  tls: 'TLS for clients and members, by default on the same ports as plain connections.',
  raft: 'Limits and tuning for log replication.',
  storage: 'The memory budget, for datasets that are larger than memory.',
  checkpoint: 'When the node writes a checkpoint (a Raft snapshot), and how much log it keeps.',
  backup: 'Continuous backup, for point-in-time recovery.',
  log: 'Logging to standard output.',
};

/** A declaration with its place in the schema. */
export type Setting = Declaration & {
  readonly section: Section;
  /** The name in the source, which ends with the unit: `requestTimeoutMs`. */
  readonly field: string;
  /** The name in the file: `request_timeout_ms`. */
  readonly key: string;
  /** `section.key`, which is unique. */
  readonly path: string;
};

/** A value as a source gives it. */
export type SettingValue = Declaration['default'];

/** The value of each setting, by section and field. */
export type Values = {
  readonly [S in Section]: { readonly [F in keyof Schema[S]]: ValueOf<Schema[S][F]> };
};

export const settings: readonly Setting[] = (Object.keys(sections) as Section[]).flatMap(
  (section) =>
    Object.entries<Declaration>(schema[section]).map(([field, declaration]) => {
      const key = field.replaceAll(/[A-Z]/g, '_$&').toLowerCase();
      return { ...declaration, section, field, key, path: `${section}.${key}` };
    }),
);

export function settingsOf(section: string | null): readonly Setting[] {
  return settings.filter((setting) => setting.section === section);
}

/** Arranges the values of all settings. `valueOf` must return values that the schema allows. */
export function valuesOf(valueOf: (setting: Setting) => SettingValue): Values {
  const entryOf = (setting: Setting) => {
    const value = valueOf(setting);
    return [setting.field, setting.type === 'integer' && value === 'unlimited' ? null : value];
  };
  return Object.fromEntries(
    Object.keys(sections).map((name) => [name, Object.fromEntries(settingsOf(name).map(entryOf))]),
  ) as Values;
}
