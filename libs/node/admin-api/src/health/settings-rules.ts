import { warning } from './finding.ts';
import type { Finding } from './finding.ts';

/** The answer of `GET /cluster/settings`. */
export interface SettingsReport {
  /** The nodes of a group have the same value. */
  readonly differing: readonly { parameter: string; groups: readonly (readonly number[])[] }[];
  readonly overridden: readonly (Record<'parameter' | 'value' | 'configured', string> & {
    node_id: number;
  })[];
}

export function settingsFindings({ differing, overridden }: SettingsReport): Finding[] {
  const nodesByText = new Map<string, number[]>();
  for (const { node_id, parameter, value, configured } of overridden) {
    const text = `${parameter} is ${JSON.stringify(value)}, but configured as ${JSON.stringify(configured)}`;
    nodesByText.getOrInsert(text, []).push(node_id);
  }
  return [
    ...differing.map(({ parameter, groups }) =>
      warning(
        'settings_differ',
        `${parameter} differs between nodes: ${groups.map((ids) => ids.join(', ')).join(' against ')}.`,
        'The behavior depends on the node that a client reaches, or on the leader.',
        'Configure all nodes alike, or run CONFIG SET and CONFIG REWRITE.',
      ),
    ),
    ...Array.from(nodesByText, ([text, ids]) =>
      warning(
        'setting_overridden',
        `${text} on node ${ids.join(', ')}.`,
        'A CONFIG SET overrides the configuration, also after a restart.',
        'Run CONFIG UNSET to return to the configuration, or update that, as CONFIG REWRITE does.',
      ),
    ),
  ];
}
