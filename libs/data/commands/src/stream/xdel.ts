import { compareStreamIds, formatStreamId, streamIdMax } from '@kiwi/datatypes';
import type { ConsumerGroup, StreamId, StreamValue, TrimFilter } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { checkWork } from '../limits/work-limit.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { oneKey } from '../table/definition.ts';
import { hasLaterStreams } from './deliveries.ts';
import { idArgument } from './id-arguments.ts';
import { streamAt, streamForWrite } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { deletingWork, trimmingWork, unitsPerLookup } from './stream-work.ts';
import { TrimArguments, trimEffects } from './trim-arguments.ts';

/**
 * What deleting an entry means for the groups:
 * - `keepref`: it stays pending in them;
 * - `delref`: it is no longer pending in any;
 * - `acked`: it is deleted only if all have read and acknowledged it.
 */
export type ReferencePolicy = 'keepref' | 'delref' | 'acked';

/** The policy that a lower-case word names, or null. */
export function policyOf(word: string): ReferencePolicy | null {
  return word === 'keepref' || word === 'delref' || word === 'acked' ? word : null;
}

/** Applies a policy to the entries that one command is about to delete. */
export class References implements TrimFilter {
  readonly upTo: StreamId = streamIdMax;
  /** The ids that {@link takes} has allowed to go. */
  readonly taken: StreamId[] = [];
  /** The groups in which it looks up ids: those with pending entries, if the policy asks. */
  private readonly groups: readonly ConsumerGroup[];
  private readonly policy: ReferencePolicy;
  private readonly acknowledged = new Map<ConsumerGroup, StreamId[]>();
  /** No id from the first of these to before the second is pending in any group. */
  private gap = [streamIdMax, streamIdMax] as [StreamId, StreamId];

  constructor({ groups }: StreamValue, policy: ReferencePolicy) {
    this.groups = policy === 'keepref' ? [] : groups.filter((group) => group.pendingCount > 0);
    this.policy = policy;
    if (policy !== 'acked') return;
    for (const { lastId } of groups) {
      if (compareStreamIds(lastId, this.upTo) < 0) this.upTo = lastId;
    }
  }

  /** Whether the entry may be deleted. */
  takes(id: StreamId): boolean {
    if (this.policy === 'acked' && this.isNeeded(id)) return false;
    if (this.policy === 'delref' && !this.isInGap(id)) {
      for (const group of this.groups) this.acknowledge(group, id);
    }
    this.taken.push(id);
    return true;
  }

  /** Returns false if the entry was not pending in the group. */
  acknowledge(group: ConsumerGroup, id: StreamId): boolean {
    if (!group.acknowledge(id)) return false;
    const ids = this.acknowledged.get(group);
    if (ids === undefined) this.acknowledged.set(group, [id]);
    else ids.push(id);
    return true;
  }

  /** What has happened to the groups, as commands of Redis 7.0. */
  effects(key: string): (readonly string[])[] {
    return Array.from(this.acknowledged, ([{ name }, ids]) => [
      'XACK',
      key,
      name,
      ...ids.map(formatStreamId),
    ]);
  }

  private isNeeded(id: StreamId): boolean {
    if (compareStreamIds(id, this.upTo) > 0) return true;
    return !this.isInGap(id) && this.groups.some((group) => group.findPending(id) !== null);
  }

  /** A trim passes long runs of ids that are not pending, and asks the groups once for each run. */
  private isInGap(id: StreamId): boolean {
    const [from, to] = this.gap;
    if (compareStreamIds(from, id) <= 0 && compareStreamIds(id, to) < 0) return true;
    let next = streamIdMax;
    for (const group of this.groups) {
      const place = group.pendingFrom(id);
      const pending = place === null ? next : group.pendingAt(place).id;
      if (compareStreamIds(pending, id) === 0) return false;
      if (compareStreamIds(pending, next) < 0) next = pending;
    }
    this.gap = [id, next];
    return true;
  }
}

export const xdel = streamCommand({
  name: 'xdel',
  syntax: 'key id...',
  arity: -3,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'delete'),
  since: '5.0.0',
  summary: 'Deletes entries of a stream and returns how many there were.',
  complexity: 'O(1) per deleted entry.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    // As in Redis, the ids are not checked when the key does not exist.
    if (streamAt(db, key) === undefined) return reply.integer(0);
    const ids = args.slice(2).map((text) => idArgument(text));
    const stream = streamForWrite(db, key);
    let deleted = 0;
    for (const id of ids) if (stream?.delete(id)) deleted++;
    if (deleted > 0) db.notify('t', 'xdel', key);
    reply.integer(deleted);
  },
});

const firstId = 3;

export const xack = streamCommand({
  name: 'xack',
  syntax: 'key group id...',
  arity: -4,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '5.0.0',
  onFeeds: true,
  summary: 'Acknowledges entries that were delivered to a consumer of a group.',
  complexity: 'O(1) per ID.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const [, key = '', name = ''] = args;
    // As in Redis, the ids are not checked when the key or group does not exist.
    if (streamAt(db, key)?.group(name) === undefined) return reply.integer(0);
    const ids = args.slice(firstId).map((text) => idArgument(text));
    const group = streamForWrite(db, key)?.group(name);
    let acknowledged = 0;
    for (const id of ids) if (group?.acknowledge(id)) acknowledged++;
    reply.integer(acknowledged);
  },
});

const noStrategy = new CommandError(
  'ERR syntax error, XTRIM must be called with a trimming strategy',
);

export const xtrim = streamCommand({
  name: 'xtrim',
  syntax:
    'key trim{strategy(MAXLEN | MINID@6.2.0) [operator(equal="=" ' +
    '| approximately="~")] threshold [LIMIT count:integer@6.2.0] ' +
    '[condition(KEEPREF | DELREF | ACKED)]}',
  history: [
    ['6.2.0', 'Accepts MINID and LIMIT.'],
    ['8.2.0', 'Accepts KEEPREF, DELREF and ACKED.'],
  ],
  arity: -4,
  flags: ['write'],
  keys: oneKey('RW', 'delete'),
  since: '5.0.0',
  summary: 'Deletes the oldest entries of a stream.',
  complexity: 'O(N) for N trimmed entries.',
  tips: ['nondeterministic_output'],
  revisionOf: (args) =>
    args.some((arg, i) => i > 1 && policyOf(arg.toLowerCase()) !== null)
      ? revision.second
      : revision.first,
  work: trimmingWork,
  handler: ({ db, keyspace, effects }, args, reply) => {
    const trim = new TrimArguments(hasLaterStreams(keyspace));
    for (let at = 2; at < args.length;) {
      const next = trim.read(args, at);
      if (next === at) throw syntaxError;
      at = next;
    }
    trim.check(noStrategy);
    const key = args[1] as string;
    const stream = streamForWrite(db, key);
    const references = stream && trim.referencesOf(stream);
    const trimmed = stream === undefined ? 0 : trim.trim(stream, references);
    if (trimmed > 0) db.notify('t', 'xtrim', key);
    if (stream === undefined || trimmed === 0) effects?.replace();
    else if (references !== undefined) effects?.replaceAll(trimEffects(key, stream, references));
    else effects?.replace(['XTRIM', key, 'MAXLEN', '=', String(stream.length)]);
    reply.integer(trimmed);
  },
});

const invalidCount = new CommandError('ERR Number of IDs must be a positive integer');
const tooFewIds = new CommandError('ERR The `numids` parameter must match the number of arguments');

/** The reply for each id. */
const outcome = { missing: -1, deleted: 1, stillNeeded: 2 } as const;

interface Deletion {
  readonly policy: ReferencePolicy;
  /** The ids as the client wrote them. */
  readonly ids: readonly string[];
}

function deletionArguments(args: readonly string[], from: number): Deletion {
  let policy: ReferencePolicy | null = null;
  let ids: readonly string[] | null = null;
  for (let at = from; at < args.length; at++) {
    const word = (args[at] as string).toLowerCase();
    if (word === 'ids' && at + 1 < args.length) {
      const count = Number(integerArgument(args[++at] as string, invalidCount));
      if (count < 1) throw invalidCount;
      if (at + count >= args.length) throw tooFewIds;
      ids = args.slice(at + 1, at + 1 + count);
      at += count;
    } else if (policy === null && policyOf(word) !== null) policy = policyOf(word);
    else throw syntaxError;
  }
  if (ids === null) throw syntaxError;
  return { policy: policy ?? 'keepref', ids };
}

/** @param groupName the group that acknowledges the entries first. Only its pending ones go. */
function deleteEntries(
  context: CommandContext,
  args: readonly string[],
  groupName: string | null,
  reply: ReplySink,
): void {
  const { db, effects } = context;
  const key = args[1] as string;
  const existing = streamAt(db, key);
  const { policy, ids: texts } = deletionArguments(args, groupName === null ? 2 : 3);
  // As in Redis, the ids are not checked when the key or group does not exist.
  if (existing === undefined || (groupName !== null && existing.group(groupName) === undefined)) {
    reply.array(texts.length);
    texts.forEach(() => reply.integer(outcome.missing));
    return;
  }
  const ids = texts.map((text) => idArgument(text));
  if (policy !== 'keepref') {
    const groups = existing.groups.filter(({ pendingCount }) => pendingCount > 0).length;
    checkWork(context, unitsPerLookup * groups * ids.length, 'Delete fewer entries at a time.');
  }
  const stream = streamForWrite(db, key) as StreamValue;
  const group = groupName === null ? undefined : stream.group(groupName);
  const references = new References(stream, policy);
  const deleted: string[] = [];
  reply.array(ids.length);
  for (const id of ids) {
    if (group !== undefined && !references.acknowledge(group, id)) reply.integer(outcome.missing);
    else if (!references.takes(id)) reply.integer(outcome.stillNeeded);
    else if (stream.delete(id)) {
      deleted.push(formatStreamId(id));
      reply.integer(outcome.deleted);
    } else reply.integer(group === undefined ? outcome.missing : outcome.deleted);
  }
  if (deleted.length > 0) db.notify('t', 'xdel', key);
  effects?.replaceAll([
    ...references.effects(key),
    ...(deleted.length > 0 ? [['XDEL', key, ...deleted]] : []),
  ]);
}

const options = '[condition(KEEPREF | DELREF | ACKED)] IDS ids{numids:integer id...}';

const common = {
  flags: ['write', 'fast'],
  since: '8.2.0',
  revision: revision.second,
  work: deletingWork,
} as const;

export const xdelex = streamCommand({
  ...common,
  name: 'xdelex',
  syntax: `key ${options}`,
  arity: -5,
  keys: oneKey('RW', 'delete'),
  summary: 'Deletes entries of a stream, with a choice of what that means for its groups.',
  complexity: 'O(1) per deleted entry.',
  handler: (context, args, reply) => deleteEntries(context, args, null, reply),
});

export const xackdel = streamCommand({
  ...common,
  name: 'xackdel',
  syntax: `key group ${options}`,
  arity: -6,
  keys: oneKey('RW', 'update', 'delete'),
  summary: 'Acknowledges entries for a group and deletes them from the stream.',
  complexity: 'O(1) per ID.',
  handler: (context, args, reply) => deleteEntries(context, args, args[2] as string, reply),
});
