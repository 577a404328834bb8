import { isNews, sameEventMs } from '../live/event-text.ts';
import type { ToldEvent } from '../live/event-text.ts';
import type { ShardEvent } from '../shards-data.ts';
import { fromTo, named } from './names.ts';

/** Each change of leader begins with a moment without one. */
const briefMs = 1_000;

type Telling = (event: ShardEvent, shards: string) => readonly [ToldEvent['tone'], string];

const tellings: Readonly<Record<string, Telling>> = {
  leader_changed: ({ fields: { leader } }, shards) =>
    leader === null
      ? ['bad', `Members lost the leader of ${shards}`]
      : ['good', `Machine ${leader} was elected leader of ${shards}`],
  member_joined: ({ fields }, shards) => ['good', `Machine ${fields['member']} joined ${shards}`],
  member_left: ({ fields }, shards) => ['neutral', `Machine ${fields['member']} left ${shards}`],
  member_health_changed: ({ fields: { member, to } }, shards) =>
    to === 'failed'
      ? ['bad', `Machine ${member} is unreachable in ${shards}`]
      : ['good', `Machine ${member} is reachable again in ${shards}`],
  node_started: ({ node, fields }, shards) => [
    'neutral',
    `Machine ${node} started ${shards} with version ${fields['version']}`,
  ],
  checkpoint_installed: ({ node }, shards) => [
    'neutral',
    `Machine ${node} installed a snapshot of ${shards}`,
  ],
  disk_failed: ({ node, fields }, shards) => [
    'bad',
    `The disk of machine ${node} refuses writes of ${shards}: ${fields['error']}`,
  ],
  disk_recovered: ({ node }, shards) => [
    'good',
    `The disk of machine ${node} has recovered for ${shards}`,
  ],
  recovery_started: ({ node, fields }, shards) => [
    'bad',
    `Machine ${node} had damaged data (${fields['damage']}) and is recovering ${shards} from its peers`,
  ],
  recovery_finished: ({ node }, shards) => [
    'good',
    `Machine ${node} has recovered and votes again in ${shards}`,
  ],
  resharding_started: (event) => ['neutral', `${changeIn(event)} has begun`],
  resharding_stopped: (event) => ['neutral', `${changeIn(event)} was stopped`],
  resharding_finished: (event) => ['good', `${changeIn(event)} is complete`],
};

const changeIn = ({ fields: { from, to } }: ShardEvent): string =>
  `The change ${fromTo({ from: Number(from), to: Number(to) })}`;

const tellingOf = ({ name }: ShardEvent): Telling =>
  tellings[name] ?? ((_event, shards) => ['neutral', `${name} in ${shards}`]);

/** The first report of each election. A member that starts reports an old one again. */
export function electionsIn(events: readonly ShardEvent[]): readonly ShardEvent[] {
  const first = new Map<string, ShardEvent>();
  for (const event of events) {
    const { name, shard, fields } = event;
    const key = `${shard} ${fields['term']}`;
    if (name === 'leader_changed' && fields['leader'] !== null && !first.has(key)) {
      first.set(key, event);
    }
  }
  return [...first.values()];
}

/** Events in words, the newest first. What happens in several shards at once appears once. */
export function tellShards(
  events: readonly ShardEvent[],
  shardCount: number,
): readonly ToldEvent[] {
  const groups: { readonly first: ShardEvent; readonly shards: Set<number> }[] = [];
  const latest = new Map<string, (typeof groups)[number]>();
  for (const event of newsIn(events)) {
    const [, text] = tellingOf(event)(event, '');
    let group = latest.get(text);
    if (group === undefined || event.atMs - group.first.atMs >= sameEventMs) {
      group = { first: event, shards: new Set() };
      latest.set(text, group);
      groups.push(group);
    }
    group.shards.add(event.shard);
  }
  return groups.reverse().map(({ first, shards }) => {
    const names = shards.size === shardCount ? 'all shards' : named('shard', shards);
    const [tone, text] = tellingOf(first)(first, names);
    return { atMs: first.atMs, text, tone };
  });
}

/** Only a leader changes members. A new member reports all earlier changes as it reads the log. */
function reportedByLeaders(events: readonly ShardEvent[]): ReadonlySet<ShardEvent> {
  const leads = new Map<string, boolean>();
  const reported = events.filter(({ name, node, shard, fields }) => {
    if (name === 'leader_changed') leads.set(`${node} ${shard}`, fields['leader'] === node);
    return leads.get(`${node} ${shard}`) === true;
  });
  return new Set(reported);
}

function newsIn(events: readonly ShardEvent[]): readonly ShardEvent[] {
  const elections = new Set(electionsIn(events));
  const ofLeaders = reportedByLeaders(events);
  const nextChangeMs = new Map<string, number>();
  const isWorthTelling = (event: ShardEvent): boolean => {
    const { name, node, shard, fields, atMs } = event;
    if (name === 'member_health_changed') return isNews(fields);
    if (name === 'member_joined' || name === 'member_left') return ofLeaders.has(event);
    if (name !== 'leader_changed') return true;
    const lastedMs = (nextChangeMs.get(`${node} ${shard}`) ?? Infinity) - atMs;
    nextChangeMs.set(`${node} ${shard}`, atMs);
    return fields['leader'] === null ? lastedMs > briefMs : elections.has(event);
  };
  return events.toReversed().filter(isWorthTelling).reverse();
}
