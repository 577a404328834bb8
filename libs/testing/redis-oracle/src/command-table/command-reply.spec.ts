import { afterAll, describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import {
  dataCommands,
  CommandError,
  writeCommandInfo,
  writeCommandCount,
  writeCommandKeys,
  writeCommandList,
  CommandTable,
} from '@kiwi/commands';
import { laterSequences, randomCommands } from '../random-commands.ts';
import { referenceOfCommand, references } from '../references.ts';
import { RecordingReply } from '@kiwi/commands/testing';
import type { CommandInfo, DataCommand } from '@kiwi/commands';
import { followedRedis, Recording, referenceOf } from '@kiwi/redis-recording';
import type { ClientSubject, RedisProgram } from '@kiwi/redis-recording';

const object: CommandInfo = {
  name: 'object',
  arity: -2,
  flags: [],
  group: 'generic',
  categories: ['slow'],
  keys: [],
  since: '2.2.3',
  summary: 'Looks into values.',
  complexity: 'Depends on the subcommand.',
  subcommands: [
    {
      name: 'object|encoding',
      arity: 3,
      flags: ['readonly'],
      group: 'generic',
      categories: ['keyspace', 'read', 'slow'],
      keys: [{ type: 'range', first: 2, last: 2, step: 1, flags: ['RO'] }],
      since: '2.2.3',
      summary: 'Names the encoding.',
      complexity: 'O(1)',
      tips: ['nondeterministic_output'],
    },
  ],
};
const zinter: CommandInfo = {
  name: 'zinter',
  arity: -3,
  flags: ['readonly', 'movablekeys'],
  group: 'sorted-set',
  categories: ['read', 'sortedset', 'slow'],
  keys: [{ type: 'keynum', count: 1, first: 2, step: 1, flags: ['RO', 'access'] }],
  since: '6.2.0',
  summary: 'Intersects.',
  complexity: 'O(N)',
};
const ping: CommandInfo = { ...zinter, name: 'ping', arity: -1, keys: [] };
const pfmerge: CommandInfo = {
  ...zinter,
  name: 'pfmerge',
  arity: -2,
  flags: ['write', 'denyoom'],
  categories: ['write', 'hyperloglog', 'slow'],
  keys: [
    { type: 'range', first: 1, last: 1, step: 1, flags: ['RW', 'access', 'insert'] },
    { type: 'range', first: 2, last: -1, step: 1, flags: ['RO', 'access'] },
  ],
};
const examples = [object, zinter, pfmerge, ping];
const others = dataCommands.filter(({ name }) => examples.every((one) => one.name !== name));
const table = new CommandTable([...others, ...examples]);
const dataTable = new CommandTable(dataCommands);

/** Kiwi has its own sentences, so only the presence of a note is compared. */
const withoutNotes = (reply: string) => reply.replaceAll(/(?<=\nnotes\r\n)\$\d+\r\n.*/g, '');

/**
 * The elements of a reply to COMMAND INFO, sorted, because Redis orders subcommands by a random
 * seed.
 */
const infos = (reply: string) => withoutNotes(reply).split('*10\r\n').sort();

type Write = (reply: ReplySink) => void;

function raw(protocol: 2 | 3, write: Write): string {
  const reply = new ReplyEncoder();
  reply.protocol = protocol;
  try {
    write(reply);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    reply.error(error.message);
  }
  const bytes = reply.take();
  return typeof bytes === 'string' ? bytes : bytes.join('');
}

function recorded(write: Write) {
  const reply = new RecordingReply();
  write(reply);
  return reply.value();
}

describe('COMMAND COUNT', () => {
  it('counts commands without their subcommands', () => {
    expect(recorded((reply) => writeCommandCount(table, reply))).toBe(table.list.length);
  });
});

describe('COMMAND LIST', () => {
  const list = (...filter: string[]) => recorded((reply) => writeCommandList(table, filter, reply));

  it('names all commands and subcommands', () => {
    const subcommands = table.list.flatMap((command) => command.subcommands ?? []);
    expect(list()).toHaveLength(table.list.length + subcommands.length);
    expect(list()).toContain('object|encoding');
  });

  it('filters by category, pattern and module', () => {
    const hyperloglog = table.list
      .filter(({ categories }) => categories.includes('hyperloglog'))
      .map(({ name }) => name);
    expect(list('filterby', 'aclcat', 'hyperloglog')).toEqual(hyperloglog);
    expect(list('FILTERBY', 'PATTERN', 'OBJ*')).toEqual(['object', 'object|encoding']);
    expect(list('FILTERBY', 'MODULE', 'json')).toEqual([]);
    expect(list('FILTERBY', 'ACLCAT', 'nosuch')).toEqual([]);
  });

  it.each([['foo'], ['FILTERBY', 'PATTERN'], ['FILTERBY', 'foo', 'bar'], ['a', 'PATTERN', 'b']])(
    'refuses other arguments: %s %s',
    (...filter) => {
      expect(raw(2, (reply) => writeCommandList(table, filter, reply))).toBe(
        '-ERR syntax error\r\n',
      );
    },
  );
});

/** Compares by digests, which keep the recordings small. */
function comparisonWith(redis: RedisProgram, protocol: 2 | 3) {
  const folder = new URL('../../recordings/', import.meta.url);
  const recording = new Recording(folder, `COMMAND ${redis.program} RESP${protocol}`, { redis });
  afterAll(() => recording.close());
  let subject: ClientSubject | undefined;
  return <T>(name: string, ours: T, ask: (subject: ClientSubject) => Promise<T>) =>
    recording.expectSame(name, ours, async (server) =>
      ask((subject ??= await server.connect(protocol))),
    );
}

for (const server of references.filter((one) => one !== followedRedis)) {
  describe(`compared with a recording of ${server.program}`, () => {
    const expectSame = comparisonWith(server, 3);

    const own = dataCommands.filter((command) => referenceOfCommand(command) === server);
    it.each(own.map(({ name }) => name))('COMMAND INFO %s is the same', async (name) => {
      const ours = raw(3, (reply) => writeCommandInfo(dataTable, [name], reply));
      // Kiwi keeps the flag denyoom of these commands, because a deadline needs memory.
      const compared = /^hp?expire(?:at)?$/.test(name)
        ? ours.replace('~3\r\n+write\r\n+denyoom', '~2\r\n+write')
        : ours;
      await expectSame(name, withoutNotes(compared), async (subject) =>
        withoutNotes(await subject.raw(['COMMAND', 'INFO', name])),
      );
    });

    it('COMMAND GETKEYSANDFLAGS of random calls of its commands is the same', async () => {
      const calls = laterSequences(1, 200)
        .flatMap((script) => (referenceOf(script) === server ? script.commands : []))
        .filter((call) => call.length > 1 && own.includes(dataTable.resolve(call) as DataCommand));
      const ours = calls.map((call) =>
        raw(3, (reply) => writeCommandKeys(dataTable, call, true, reply)),
      );
      await expectSame('random calls', ours, (subject) =>
        Promise.all(calls.map((call) => subject.raw(['COMMAND', 'GETKEYSANDFLAGS', ...call]))),
      );
    });
  });
}

describe('compared with a recording of redis-server 7.2', () => {
  for (const protocol of [2, 3] as const) {
    describe(`RESP${protocol}`, () => {
      const expectSame = comparisonWith(followedRedis, protocol);

      it.each(
        dataCommands
          .filter((command) => referenceOfCommand(command) === followedRedis)
          .map(({ name }) => name),
      )('COMMAND INFO %s is the same', async (name) => {
        const ours = raw(protocol, (reply) => writeCommandInfo(dataTable, [name], reply));
        await expectSame(name, infos(ours), async (subject) =>
          infos(await subject.raw(['COMMAND', 'INFO', name])),
        );
      });

      it.each(['nosuch', 'object|encoding', 'zinter', 'pfmerge'])(
        'COMMAND INFO %s has the same form',
        async (name) => {
          const ours = raw(protocol, (reply) => writeCommandInfo(table, [name], reply));
          await expectSame(`form of ${name}`, ours, (subject) =>
            subject.raw(['COMMAND', 'INFO', name]),
          );
        },
      );

      it('COMMAND GETKEYSANDFLAGS of random calls is the same', async () => {
        const calls = randomCommands(protocol, 3000).filter(
          (call) => call.length > 1 && call[0]?.toLowerCase() !== 'select',
        );
        const keysAt = async (subject: ClientSubject, call: readonly string[]) => {
          const asked = ['COMMAND', 'GETKEYSANDFLAGS', ...call];
          if (call.length > 2 || call[0]?.toLowerCase() !== 'pfmerge') return subject.raw(asked);
          // Redis 7.2 finds the target only if there is a source. Kiwi and Redis 8.8 always do.
          const both = await subject.raw([...asked, 'source']);
          return `*1${both.slice(2, both.lastIndexOf('*2\r\n$6\r\nsource'))}`;
        };
        const ours = calls.map((call) => [
          call,
          raw(protocol, (reply) => writeCommandKeys(dataTable, call, true, reply)),
        ]);
        await expectSame('random calls', ours, (subject) =>
          Promise.all(calls.map(async (call) => [call, await keysAt(subject, call)])),
        );
      });

      it.each([
        [['get', 'a']],
        [['get', 'a', 'b']],
        [['nosuch', 'a']],
        [['object', 'nosuch', 'a']],
        [['object', 'encoding', 'a']],
        [['ping', 'a']],
        [['set', 'a', 'b']],
        [['set', 'a', 'b', 'nx', 'get']],
        [['mset', 'a', '1', 'b', '2']],
        [['mset', 'a', '1', 'b']],
        [['zinter', '2', 'a', 'b']],
        [['zinter', '0', 'a']],
        [['zinter', '3', 'a', 'b']],
        [['zinter', 'x', 'a']],
        [['pfmerge', 'a', 'b', 'c']],
        [['rename', 'a', 'b']],
        [['copy', 'a', 'b', 'DB', '2']],
      ])('COMMAND GETKEYS and GETKEYSANDFLAGS of %j are the same', async (call) => {
        const ours = [false, true].map((withFlags) =>
          raw(protocol, (reply) => writeCommandKeys(table, call, withFlags, reply)),
        );
        await expectSame(`keys of ${call.join(' ')}`, ours, async (subject) => [
          await subject.raw(['COMMAND', 'GETKEYS', ...call]),
          await subject.raw(['COMMAND', 'GETKEYSANDFLAGS', ...call]),
        ]);
      });
    });
  }
});
