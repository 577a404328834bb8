import { dataCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { Coordinator, CoordinatorClient } from '@kiwi/coordinator';
import { lookUp } from '@kiwi/datatypes';
import { messageOf } from '@kiwi/kernel';
import { encodeCommand, ReplyEncoder } from '@kiwi/resp-protocol';
import type { Client } from '../../session/client.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { administrative, helpCommand } from '../definitions.ts';
import { answerWhenSaved } from '../persistence/save.ts';
import { debugReads } from './debug-reads.ts';

const writers: Readonly<Record<string, (reply: ReplyEncoder) => void>> = {
  string: (reply) => reply.bulk('Hello World'),
  integer: (reply) => reply.integer(12345),
  double: (reply) => reply.double('3.141'),
  bignum: (reply) => reply.bigNumber('1234567999999999999999999999999999999'),
  null: (reply) => reply.null(),
  array: (reply) => {
    reply.array(3);
    for (let i = 0; i < 3; i++) reply.integer(i);
  },
  set: (reply) => {
    reply.set(3);
    for (let i = 0; i < 3; i++) reply.integer(i);
  },
  map: (reply) => {
    reply.map(3);
    for (let i = 0; i < 3; i++) {
      reply.integer(i);
      reply.boolean(i === 1);
    }
  },
  attrib: (reply) => {
    if (reply.protocol === 3) {
      reply.raw('|1\r\n');
      reply.bulk('key-popularity');
      reply.array(2);
      reply.bulk('key:123');
      reply.integer(90);
    }
    reply.bulk('Some real reply following the attribute');
  },
  push: (reply) => {
    if (reply.protocol === 2) return reply.error('ERR RESP2 is not supported by this command');
    reply.push(2);
    reply.bulk('server-cpu-usage');
    reply.integer(42);
  },
  verbatim: (reply) => reply.verbatim('txt', 'This is a verbatim\nstring'),
  true: (reply) => reply.boolean(true),
  false: (reply) => reply.boolean(false),
};

/**
 * DEBUG PROTOCOL writes a reply of the named type, for testing clients. Attributes are not
 * supported, because Kiwi never sends any.
 */
function writeProtocolExample(reply: ReplyEncoder, form: string): void {
  const write = lookUp(writers, form.toLowerCase());
  if (write !== undefined) return write(reply);
  const names = Object.keys(writers).join('|');
  reply.error(`ERR Wrong protocol type name. Please use one of the following: ${names}`);
}

/** The maximum number of keys written at the same time. */
const keysAtATime = 1000;

const set = dataCommands.find(({ name }) => name === 'set') as DataCommand;

interface Population {
  readonly db: number;
  readonly count: number;
  readonly prefix: string;
  /** With 0, values are as long as their text. */
  readonly valueBytes: number;
}

/**
 * DEBUG POPULATE: creates the missing keys from `prefix:0` to `prefix:<count - 1>`, through the
 * log, as if a client had set them.
 */
async function populate(coordinator: Coordinator, population: Population): Promise<void> {
  const { db, count, prefix, valueBytes } = population;
  const writer = new Writer();
  for (let from = 0; from < count; from += keysAtATime) {
    const done = writer.whenSettled();
    for (let i = from; i < Math.min(count, from + keysAtATime); i++) {
      const text = `value:${i}`;
      const value = valueBytes === 0 ? text : text.slice(0, valueBytes).padEnd(valueBytes, '\0');
      const args = ['SET', `${prefix}:${i}`, value, 'NX'];
      const frame = encodeCommand(args);
      coordinator.write(writer, set, args, db, frame, 0, frame.length);
    }
    await done;
  }
}

/** Receives the replies to writes that no client has sent. */
class Writer implements CoordinatorClient {
  readonly reply = new ReplyEncoder();
  pending = 0;
  pendingInLog = 0;
  settling = false;
  #settle: { resolve: () => void; reject: (error: Error) => void } | null = null;

  /** Resolves when nothing is pending. Rejects with the first error. */
  whenSettled(): Promise<void> {
    return new Promise((resolve, reject) => (this.#settle = { resolve, reject }));
  }

  settled(): void {
    const text = [this.reply.take()].flat().join('');
    const error = /(?:^|\n)-([^\r]*)/.exec(text)?.[1];
    if (error !== undefined) this.#settle?.reject(new Error(error));
    else if (this.pending === 0) this.#settle?.resolve();
  }
}

const notAllowed =
  'ERR DEBUG command not allowed. If the enable-debug-command option is set to "local", you can run it from a local connection, ' +
  'otherwise you need to set this option in the configuration file, and then restart the server.';

const sleepSecondsMax = 3600;
const populatedKeysMax = 100_000_000;

const help = helpCommand(
  { name: 'debug' },
  {
    DIGEST: 'Return a digest of all data. It is the same on all nodes.',
    'DIGEST-VALUE <key> [<key> ...]': 'Return digests of values.',
    'ERROR <message>': 'Reply with an error.',
    'LOG <message>': 'Write to the log of this node.',
    'OBJECT <key>': 'Describe the internal representation of a value.',
    'POPULATE <count> [<prefix> [<bytes>]]': 'Create keys, on all nodes.',
    'PROTOCOL <type>': 'Reply with a value of a type.',
    'QUICKLIST-PACKED-THRESHOLD <bytes>':
      'Has no effect, because lists store elements of all lengths in the same way.',
    RELOAD:
      'Make a checkpoint. The data is not reloaded; a node loads checkpoints only when it starts.',
    'REPLYBUFFER <what> <value>': 'Has no effect, because replies have no buffer of a fixed size.',
    'SET-ACTIVE-EXPIRE (0|1)': 'Has no effect, because keys expire through the log, on all nodes.',
    'SLEEP <seconds>': 'Block this node for a time.',
  },
);

interface Subcommand {
  /** The number of arguments after its name. */
  readonly countMin: number;
  readonly countMax: number;
  /** Whether it replies later, which is not possible in a transaction. */
  readonly repliesLater?: true;
  run(client: Client, args: readonly string[]): void;
}

function taking(count: number, run: (client: Client, first: string) => void): Subcommand {
  return { countMin: count, countMax: count, run: (client, [first = '']) => run(client, first) };
}

const withoutEffect = (count: number): Subcommand => taking(count, ({ reply }) => reply.ok());

const subcommands: Readonly<Record<string, Subcommand>> = {
  error: taking(1, ({ reply }, line) => reply.error(line.replaceAll(/[\r\n]/g, ' '))),
  help: taking(0, (client) => help.run(client, [])),
  loadaof: taking(0, ({ reply }) =>
    reply.error('ERR DEBUG LOADAOF is not supported: a restart of the node replays the log'),
  ),
  log: taking(1, ({ reply, context, address }, message) => {
    context.logger.info('debug_log', { client: address, message });
    reply.ok();
  }),
  populate: { countMin: 1, countMax: 3, repliesLater: true, run: fill },
  protocol: taking(1, ({ reply }, form) => writeProtocolExample(reply, form)),
  'quicklist-packed-threshold': taking(1, ({ reply }, bytes) => {
    if (/^\d+[bkmg]{0,2}$/i.test(bytes)) reply.ok();
    else reply.error('ERR argument must be a memory value bigger than 1 and smaller than 4gb');
  }),
  reload: { countMin: 0, countMax: 0, repliesLater: true, run: answerWhenSaved },
  replybuffer: withoutEffect(2),
  'set-active-expire': withoutEffect(1),
  sleep: taking(1, sleep),
};

export const debug: SessionCommand = {
  ...administrative,
  name: 'debug',
  arity: -2,
  complexity: 'Depends on subcommand.',
  isInternal: true,
  since: '1.0.0',
  summary: 'Commands for testing servers and clients.',
  barrier: true,
  run(client, args) {
    const { reply, transactions } = client;
    const name = (args[1] as string).toLowerCase();
    const count = args.length - 2;
    const read = debugReads.get(name);
    const subcommand = lookUp(subcommands, name);
    if (!isAllowed(client)) reply.error(notAllowed);
    else if (read !== undefined && (name === 'digest' || count > 0)) look(client, read, args);
    else if (!subcommand || count < subcommand.countMin || count > subcommand.countMax) {
      reply.error(
        `ERR unknown subcommand or wrong number of arguments for '${args[1]}'. Try DEBUG HELP.`,
      );
    } else if (subcommand.repliesLater === true && transactions.isRunning) {
      reply.error(`ERR DEBUG ${name.toUpperCase()} is not allowed in a transaction`);
    } else subcommand.run(client, args.slice(2));
  },
};

function isAllowed({ context, unixSocket, address }: Client<'settings'>): boolean {
  const { enableDebugCommand } = context.settings;
  if (enableDebugCommand !== 'local') return enableDebugCommand === 'yes';
  return unixSocket !== null || /^(?:127\.|\[::1\]|\[::ffff:127\.)/.test(address);
}

/** In a transaction, it sees the data at that position in the log. */
function look(client: Session, read: DataCommand, args: readonly string[]): void {
  const { coordinator } = client.context;
  if (!client.transactions.isRunning) coordinator.read(client, read, args, client.db);
  else coordinator.stateMachine.executor.read(read, args, client.db, client.reply);
}

/**
 * Blocks the whole process, as in Redis. Other nodes get no messages from this one in the meantime.
 */
function sleep({ reply }: Client<never>, text: string): void {
  const seconds = Number(text);
  if (!(seconds >= 0 && seconds <= sleepSecondsMax)) {
    return reply.error(`ERR the seconds must be a number from 0 to ${sleepSecondsMax}`);
  }
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, seconds * 1000);
  reply.ok();
}

function fill(
  client: Client<'coordinator' | 'settings' | 'shards'>,
  args: readonly string[],
): void {
  const { reply, context } = client;
  if (context.shards !== null) return reply.error('ERR DEBUG POPULATE does not work with shards');
  const [count, valueBytes] = [args[0], args[2] ?? '0'].map((text = '') =>
    /^\d{1,9}$/.test(text) ? Number(text) : NaN,
  ) as [number, number];
  if (!(count <= populatedKeysMax && valueBytes <= context.settings.protoMaxBulkBytes)) {
    return reply.error('ERR value is out of range');
  }
  const population = { db: client.db, count, prefix: args[1] ?? 'key', valueBytes };
  client.replyLater(
    populate(context.coordinator, population).then(
      () => (to) => to.ok(),
      (error: unknown) => (to) => to.error(messageOf(error)),
    ),
  );
}
