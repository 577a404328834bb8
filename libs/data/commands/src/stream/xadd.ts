import {
  compareStreamIds,
  formatStreamId,
  incrementUint64,
  streamIdAfter,
  streamIdMax,
  streamIdMin,
  writeEntryId,
} from '@kiwi/datatypes';
import type { ReadonlyStreamValue, StreamId, Uint64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { keyAt } from '../table/definition.ts';
import { hasLaterStreams } from './deliveries.ts';
import { newIdArgument } from './id-arguments.ts';
import {
  isReplicated,
  makeRoomForRecord,
  messageNameOf,
} from './idempotence/idempotent-messages.ts';
import { streamAt, streamForWrite, streamForWriteOrNew } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';
import { trimmingWork } from './stream-work.ts';
import { TrimArguments, trimEffects } from './trim-arguments.ts';

const wrong = (what: string) => new CommandError(`ERR syntax error, ${what}`);
const twoProducers = wrong('IDMP/IDMPAUTO specified multiple times');
const emptyProducer = wrong('IDMP requires a non-empty producer ID');
const emptyAutomaticProducer = wrong('IDMPAUTO requires a non-empty producer ID');
const emptyMessage = wrong('IDMP requires a non-empty idempotent ID');
const producerWithId = wrong('IDMP/IDMPAUTO can be used only with auto-generated IDs');

/** The id argument. Null for `*`; `seq` is null for `ms-*`. */
type NewId = { readonly ms: Uint64; readonly seq: Uint64 | null } | null;

/** Who sends an idempotent message. */
interface Sender {
  readonly producer: string;
  /** The name of the message. Null: it follows from the fields. */
  readonly message: string | null;
}

/** The arguments of XADD. */
export interface AddArguments {
  readonly id: NewId;
  readonly trim: TrimArguments;
  readonly mayCreate: boolean;
  readonly sender: Sender | null;
  /** Position of the first field. */
  readonly fields: number;
}

/**
 * @param isLater whether the options of Redis 8 are known
 * @param isReplicated whether a Redis has added the entry, so that an idempotent one has an id
 */
function addArguments(
  args: readonly string[],
  isLater: boolean,
  isReplicated: boolean,
): AddArguments {
  const trim = new TrimArguments(isLater);
  let mayCreate = true;
  let sender: Sender | null = null;
  let id: NewId = null;
  let at = 2;
  while (at < args.length) {
    const text = args[at] as string;
    if (text === '*') break;
    const next = trim.read(args, at);
    if (next !== at) {
      at = next;
      continue;
    }
    const word = text.toLowerCase();
    const values = isLater ? senderValuesOf(word) : 0;
    if (word === 'nomkstream') mayCreate = false;
    else if (values > 0 && at + values < args.length) {
      if (sender !== null) throw twoProducers;
      sender = senderOf(args.slice(at + 1, at + 1 + values));
    } else {
      id = newIdArgument(text);
      if (sender !== null && !isReplicated) throw producerWithId;
      break;
    }
    at += 1 + values;
  }
  trim.check();
  return { id, trim, mayCreate, sender, fields: at + 1 };
}

/** Whether only the options of Redis 8 make a call valid. */
function hasLaterOptions(args: readonly string[]): boolean {
  const isValid = (isLater: boolean) => {
    try {
      addArguments(args, isLater, true);
      return true;
    } catch (error) {
      if (error instanceof CommandError) return false;
      throw error;
    }
  };
  return !isValid(false) && isValid(true);
}

/** The number of values after a word that names a sender; 0 for any other word. */
function senderValuesOf(word: string): number {
  if (word === 'idmp') return 2;
  return word === 'idmpauto' ? 1 : 0;
}

function senderOf([producer = '', message]: readonly string[]): Sender {
  if (producer === '') throw message === undefined ? emptyAutomaticProducer : emptyProducer;
  if (message === '') throw emptyMessage;
  return { producer, message: message ?? null };
}

const unpaired = wrongArgumentCount('xadd');
const zeroId = new CommandError('ERR The ID specified in XADD must be greater than 0-0');
const exhausted = new CommandError(
  'ERR The stream has exhausted the last possible ID, unable to add more items',
);
const notAbove = new CommandError(
  'ERR The ID specified in XADD is equal or smaller than the target stream top item',
);

/** The id of the new entry. Throws when it is not greater than the last one. */
function idOfNewEntry(wanted: NewId, last: StreamId, nowMs: number): StreamId {
  let id: StreamId | null;
  if (wanted === null) id = nowMs > last.ms ? { ms: nowMs, seq: 0 } : streamIdAfter(last);
  else if (wanted.seq !== null) id = { ms: wanted.ms, seq: wanted.seq };
  else if (wanted.ms !== last.ms) id = { ms: wanted.ms, seq: 0 };
  else {
    const seq = incrementUint64(last.seq);
    id = seq === null ? null : { ms: wanted.ms, seq };
  }
  if (id === null || compareStreamIds(id, last) <= 0) throw notAbove;
  return id;
}

/** The entry that a message has already become; null if the message is new. */
function formerEntry(
  { keyspace, nowMs }: CommandContext,
  stream: ReadonlyStreamValue,
  [producer, message]: readonly [string, string],
  wanted: NewId,
): StreamId | null {
  const known = stream.producers?.find(producer, message, nowMs) ?? null;
  if (!isReplicated(keyspace)) return known;
  // Redis replicates a new message with its id, and a repeated one with `*` or with its old id.
  if (wanted === null) return known ?? stream.lastId;
  const id = { ms: wanted.ms, seq: wanted.seq ?? streamIdMax.seq };
  return compareStreamIds(id, stream.lastId) <= 0 ? id : null;
}

export const xadd = streamCommand({
  name: 'xadd',
  syntax:
    'key [NOMKSTREAM@6.2.0] [condition(KEEPREF | DELREF | ACKED)] ' +
    '[idmp(IDMPAUTO pid | IDMP idmp{pid iid})@8.6.0] ' +
    '[trim{strategy(MAXLEN | MINID@6.2.0) [operator(equal="=" | ' +
    'approximately="~")] threshold [LIMIT count:integer@6.2.0]}] id-selector(auto-id="*" | ' +
    'id) data{field value}...',
  history: [
    ['6.2.0', 'Accepts NOMKSTREAM, MINID and LIMIT.'],
    ['7.0.0', 'Accepts an id whose second part is *.'],
    ['8.2.0', 'Accepts KEEPREF, DELREF and ACKED.'],
  ],
  arity: -5,
  flags: ['write', 'denyoom', 'fast'],
  keys: [
    {
      ...keyAt(1, 'RW', 'update'),
      notes: 'Trimming can remove existing entries.',
    },
  ],
  since: '5.0.0',
  summary: 'Adds an entry to a stream. Creates the stream if it does not exist.',
  complexity: 'O(1), plus O(N) to trim N entries.',
  tips: ['nondeterministic_output'],
  revisionOf: (args) => (hasLaterOptions(args) ? revision.second : revision.first),
  work: trimmingWork,
  handler: (context, args, reply) => {
    const { db, keyspace, nowMs, effects } = context;
    const request = addArguments(args, hasLaterStreams(keyspace), isReplicated(keyspace));
    const { id: wanted, trim, mayCreate, sender, fields } = request;
    const fieldArguments = args.length - fields;
    if (fieldArguments < 2 || fieldArguments % 2 === 1) throw unpaired;
    if (wanted !== null && wanted.ms === 0 && wanted.seq === 0) throw zeroId;
    const key = args[1] as string;
    const existing = streamAt(db, key);
    if (existing === undefined && !mayCreate) return reply.null();
    const sent =
      sender && ([sender.producer, sender.message ?? messageNameOf(args, fields)] as const);
    const former = sent && existing ? formerEntry(context, existing, sent, wanted) : null;
    if (former !== null) {
      streamForWrite(db, key)?.producersOrNew().countDuplicate();
      effects?.replace();
      return reply.bulk(formatStreamId(former));
    }
    const last = existing?.lastId ?? streamIdMin;
    if (compareStreamIds(last, streamIdMax) === 0) throw exhausted;
    const id = idOfNewEntry(wanted, last, nowMs);
    if (sent && existing) makeRoomForRecord(db, key, existing, nowMs);
    const stream = streamForWriteOrNew(db, key);
    stream.append(id, args, fields);
    stream.producers?.removeExpired(nowMs);
    if (sent !== null) stream.producersOrNew().record(...sent, id);
    keyspace.waitingConsumers?.entryAdded(db.index, key);
    db.notify('t', 'xadd', key);
    const references = trim.referencesOf(stream);
    const isTrimmed = trim.trim(stream, references) > 0;
    if (isTrimmed) db.notify('t', 'xtrim', key);
    const length = isTrimmed && !references ? ['MAXLEN', '=', String(stream.length)] : [];
    effects?.replaceAll([
      ['XADD', key, ...length, formatStreamId(id), ...args.slice(fields)],
      ...(references ? trimEffects(key, stream, references) : []),
    ]);
    writeEntryId(reply, id.ms, id.seq);
  },
});
