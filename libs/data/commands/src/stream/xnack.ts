import { decrementUint64 } from '@kiwi/datatypes';
import type { ConsumerGroup, StreamId, StreamValue, Uint64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import { oneKey } from '../table/definition.ts';
import { fatalCount } from './deliveries.ts';
import { releaseEffects } from './group-effects.ts';
import { idArgument } from './id-arguments.ts';
import { cString, groupAt, streamForWrite } from './stream-at.ts';
import { streamCommand } from './stream-command.ts';

const invalidMode = new CommandError('ERR mode must be SILENT, FAIL, or FATAL');
const invalidIdCount = new CommandError('ERR numids must be a positive integer');
const tooFewIds = new CommandError("ERR number of IDs doesn't match numids");
const noIds = new CommandError('ERR syntax error, expected IDS keyword');
const negativeRetryCount = new CommandError('ERR Invalid RETRYCOUNT value, must be >= 0');

/** Returns the delivery count of an entry after its release. */
type Recount = (count: Uint64) => Uint64;

const modes = new Map<string, Recount>([
  ['silent', (count) => decrementUint64(count) ?? 0],
  ['fail', (count) => count],
  ['fatal', () => fatalCount],
]);

interface Release {
  readonly ids: readonly StreamId[];
  readonly recount: Recount;
  /** Whether an entry that is not pending becomes so. */
  readonly isForced: boolean;
}

function releaseArguments(args: readonly string[]): Release {
  let recount = modes.get((args[3] as string).toLowerCase());
  if (recount === undefined) throw invalidMode;
  let ids: readonly string[] | null = null;
  let isForced = false;
  for (let at = 4; at < args.length; at++) {
    const option = (args[at] as string).toLowerCase();
    const hasValue = at + 1 < args.length;
    if (option === 'force') isForced = true;
    else if (option === 'ids' && hasValue) {
      const count = Number(integerArgument(args[++at] as string, invalidIdCount));
      if (count < 1) throw invalidIdCount;
      if (at + count >= args.length) throw tooFewIds;
      ids = args.slice(at + 1, at + 1 + count);
      at += count;
    } else if (option === 'retrycount' && hasValue) {
      const count = integerArgument(args[++at] as string);
      if (count < 0) throw negativeRetryCount;
      recount = () => count;
    } else throw new CommandError(`ERR Unrecognized XNACK option '${cString(args[at] as string)}'`);
  }
  if (ids === null) throw noIds;
  return { ids: ids.map((text) => idArgument(text)), recount, isForced };
}

export const xnack = streamCommand({
  name: 'xnack',
  syntax:
    'key group mode(SILENT | FAIL | FATAL) IDS ids{numids:integer id...} ' +
    '[RETRYCOUNT count:integer] [FORCE]',
  arity: -7,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '8.8.0',
  revision: revision.second,
  onFeeds: true,
  summary:
    'Gives pending entries back to their group, so that any consumer can claim them at once.',
  complexity: 'O(1) per ID.',
  work: 'constant',
  handler: ({ db, effects }, args, reply) => {
    const [, key = '', name = ''] = args;
    groupAt(db, key, name);
    const { ids, recount, isForced } = releaseArguments(args);
    const stream = streamForWrite(db, key) as StreamValue;
    const group = stream.group(name) as ConsumerGroup;
    const released: StreamId[] = [];
    for (const id of ids) {
      const place = group.findPending(id);
      if (place === null && !(isForced && stream.has(id))) continue;
      group.release(id, recount(place === null ? 0 : group.pendingAt(place).count));
      released.push(id);
    }
    effects?.replaceAll(releaseEffects(key, stream, group, released));
    reply.integer(released.length);
  },
});
