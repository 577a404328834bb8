import { encodingOf, noSuchKey } from '@kiwi/commands';
import type { CommandHandler, DataCommand } from '@kiwi/commands';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import { serialize } from '@kiwi/rdb';
import { administrative } from '../definitions.ts';
import { digestOf, valueDigestOf } from './data-digest.ts';

function read(name: string, summary: string, handler: CommandHandler): [string, DataCommand] {
  const command: DataCommand = {
    ...administrative,
    name: `debug|${name}`,
    arity: -2,
    flags: ['admin', 'noscript', 'readonly'],
    since: '1.0.0',
    summary,
    complexity: 'O(N) where N is the number of elements looked at',
    work: 'constant',
    handler,
  };
  return [name, command];
}

/** The bytes of a payload besides the value: type, version and checksum. */
const framingBytes = 11;

/** The subcommands of DEBUG that read data. They are linearizable like any read. */
export const debugReads: ReadonlyMap<string, DataCommand> = new Map([
  read('digest', 'Digests all data: the same on all nodes, and in Redis.', (context, _, reply) =>
    reply.simple(digestOf(context.keyspace)),
  ),
  read('digest-value', 'Digests values.', ({ db }, args, reply) => {
    const keys = args.slice(2);
    reply.array(keys.length);
    for (const key of keys) reply.simple(valueDigestOf(db, key));
  }),
  read('object', 'Tells how a value is kept.', ({ db, encodingLimits, nowMs }, args, reply) => {
    const key = args[2] as string;
    const value = db.peek(key);
    if (value === undefined) throw noSuchKey;
    // A value that may not fit into memory gets an estimate.
    const { bytes = 0 } = db.sizes.hugeValue(key) ?? {};
    const length = bytes > wholeValueBytesMax ? bytes : serialize(value).length - framingBytes;
    const idleS = Math.floor(db.accesses.idleMs(key) / 1000);
    const accessedS = Math.floor(nowMs / 1000) - idleS;
    reply.simple(
      `Value at:memory refcount:1 encoding:${encodingOf(value, encodingLimits)} ` +
        `serializedlength:${length} ` +
        `lru:${accessedS % 2 ** 24} lru_seconds_idle:${idleS}`,
    );
  }),
]);
