import type { ClusterEvent } from '../console-data.ts';

export interface ToldEvent {
  readonly atMs: number;
  readonly text: string;
  readonly tone: 'good' | 'bad' | 'neutral';
}

/** Several nodes report the same event, each when it notices. */
export const sameEventMs = 15_000;

type Fields = ClusterEvent['fields'];
type Telling = (fields: Fields, node: number) => readonly [ToldEvent['tone'], string];

const tellings: Readonly<Record<string, Telling>> = {
  leader_changed: ({ leader, term }) =>
    leader === null
      ? ['bad', 'There is no leader']
      : ['good', `Node ${leader} was elected leader in term ${term}`],
  member_joined: ({ member, address }) => ['good', `Node ${member} joined from ${address}`],
  member_left: ({ member }) => ['neutral', `Node ${member} left the cluster`],
  member_health_changed: ({ member, to }) =>
    to === 'healthy'
      ? ['good', `Node ${member} is reachable again`]
      : to === 'failed'
        ? ['bad', `Node ${member} is unreachable`]
        : ['neutral', `Node ${member} is ${to}`],
  node_started: ({ version }, node) => ['neutral', `Node ${node} started with version ${version}`],
  checkpoint_installed: (_fields, node) => ['neutral', `Node ${node} installed a snapshot`],
  disk_failed: ({ error }, node) => ['bad', `The disk of node ${node} refuses writes: ${error}`],
  disk_recovered: (_fields, node) => ['good', `The disk of node ${node} has recovered`],
  recovery_started: ({ damage }, node) => [
    'bad',
    `Node ${node} is being rebuilt from its peers (${damage})`,
  ],
  recovery_finished: (_fields, node) => ['good', `Node ${node} has recovered and votes again`],
};

/** A peer is suspected for a moment whenever it is busy, and unknown when a node starts. */
export const isNews = ({ from, to }: Fields): boolean => from === 'failed' || to === 'failed';

/** Events in words, the newest first. What several nodes report appears once. */
export function tell(events: readonly ClusterEvent[]): readonly ToldEvent[] {
  const told: ToldEvent[] = [];
  const lastMs = new Map<string, number>();
  for (const { atMs, node, name, fields } of events) {
    if (name === 'member_health_changed' && !isNews(fields)) continue;
    const [tone, text] = tellings[name]?.(fields, node) ?? ['neutral', name];
    const beforeMs = lastMs.get(text);
    if (beforeMs !== undefined && atMs - beforeMs < sameEventMs) continue;
    lastMs.set(text, atMs);
    told.push({ atMs, text, tone });
  }
  return told.reverse();
}
