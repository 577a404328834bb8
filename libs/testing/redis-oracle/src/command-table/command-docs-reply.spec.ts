import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { dataCommands, writeCommandDocs, CommandTable } from '@kiwi/commands';
import { decodeReply } from '../compare.ts';
import { documentedCommands } from '../documented-command.ts';
import type { DocumentedCommand } from '../documented-command.ts';
import { RecordingReply, wordCounts, parseSyntax } from '@kiwi/commands/testing';
import type { CommandInfo } from '@kiwi/commands';
import { newestRedis, newestValkey, Recording } from '@kiwi/redis-recording';
import type { OracleServer, RedisProgram } from '@kiwi/redis-recording';
import { referenceOfCommand, references } from '../references.ts';

const common = { group: 'generic', flags: [], categories: [], keys: [], since: '1.0.0' } as const;
const example: CommandInfo = {
  ...common,
  name: 'example',
  syntax: 'key [COUNT count:integer@6.2.0]...',
  history: [['6.2.0', 'Takes COUNT.']],
  deprecated: { since: '7.0.0', replacedBy: 'OTHER' },
  arity: -2,
  summary: 'Shows how.',
  complexity: 'O(1)',
};
const sub: CommandInfo = { ...example, name: 'box|sub', arity: 2, summary: 'A part.' };
const box: CommandInfo = {
  ...common,
  name: 'box',
  arity: -2,
  summary: 'Holds parts.',
  complexity: '',
  subcommands: [sub],
};

const all = dataCommands.flatMap((command) => [command, ...(command.subcommands ?? [])]);
const withSyntax = all.filter(({ subcommands }) => subcommands === undefined);

function docs(commands: readonly CommandInfo[], ...names: string[]) {
  const reply = new RecordingReply();
  writeCommandDocs(new CommandTable(commands), names, reply);
  return reply.value();
}

describe('COMMAND DOCS', () => {
  it('describes the commands it knows and leaves out others', () => {
    expect(
      docs(
        [{ ...common, name: 'plain', arity: 1, summary: 'Is.', complexity: 'O(1)' }],
        'nosuch',
        'PLAIN',
      ),
    ).toEqual([
      'plain',
      ['summary', 'Is.', 'since', '1.0.0', 'group', 'generic', 'complexity', 'O(1)'],
    ]);
  });

  it('shows later changes, deprecations and arguments', () => {
    const count = [
      ...[
        'name',
        'count',
        'type',
        'integer',
        'display_text',
        'count',
        'token',
        'COUNT',
        'since',
        '6.2.0',
      ],
      ...['flags', ['optional', 'multiple']],
    ];
    const parts = docs([{ ...example, syntax: 'key [COUNT count:integer...@6.2.0]' }]);
    expect(parts).toMatchObject([
      'example',
      {
        8: 'doc_flags',
        9: ['deprecated'],
        10: 'deprecated_since',
        11: '7.0.0',
        12: 'replaced_by',
        13: 'OTHER',
        14: 'history',
        15: [['6.2.0', 'Takes COUNT.']],
        16: 'arguments',
        17: [['name', 'key', 'type', 'key', 'display_text', 'key', 'key_spec_index', 0], count],
      },
    ]);
  });

  it('puts subcommands inside their container, which has no complexity of its own', () => {
    expect(docs([{ ...box, subcommands: [{ ...sub, syntax: 'key' }] }])).toMatchObject([
      'box',
      { 6: 'subcommands', 7: ['box|sub', { 1: 'A part.' }] },
    ]);
  });

  it('describes every command when none is named', () => {
    expect(docs(dataCommands)).toHaveLength(2 * dataCommands.length);
  });
});

describe('the syntax of every command', () => {
  it('exists unless the command has no arguments', () => {
    const without = withSyntax.filter(({ syntax, arity, name }) => {
      const ownWords = name.includes('|') ? 2 : 1;
      return syntax === undefined && arity !== ownWords;
    });
    expect(without.map(({ name }) => name)).toEqual([]);
  });

  it.each(withSyntax)('$name agrees with the arity', ({ name, syntax = '', arity, extraWord }) => {
    const { least, most } = wordCounts(parseSyntax(syntax));
    const ownWords = name.includes('|') ? 2 : 1;
    // The syntax cannot say that only a polygon goes without the two words of a centre.
    const centerWords = syntax.includes('BYPOLYGON') ? 2 : 0;
    expect(ownWords + least + centerWords).toBe(Math.abs(arity));
    const extraWords = extraWord === undefined ? 0 : 1;
    expect(ownWords + most - extraWords === Math.abs(arity)).toBe(arity > 0);
  });
});

/** Later servers changed the arguments of these commands without marking each change. */
const reshaped: Readonly<Record<string, RedisProgram>> = {
  bitop: newestRedis,
  xadd: newestRedis,
  xtrim: newestRedis,
  xreadgroup: newestRedis,
  bitcount: newestValkey,
  geosearch: newestValkey,
  geosearchstore: newestValkey,
};
/** The commands of the data groups that the session answers or refuses. */
const notOnData = ['migrate', 'wait', 'waitaof'];

type Arguments = DocumentedCommand['arguments'];
const tokensOf = (parts: Arguments = []): unknown[] =>
  parts.flatMap(({ token, arguments: inner }) => [token ?? [], tokensOf(inner)].flat());

const recordings = new URL('../../recordings/', import.meta.url);

for (const server of references) {
  describe(`compared with a recording of ${server.program}`, () => {
    // Valkey numbers its own releases.
    const release = server === newestValkey ? '9.1' : server.release;
    const recording = new Recording(recordings, `COMMAND DOCS ${server.program}`, {
      redis: server,
    });
    let ours: ReadonlyMap<string, DocumentedCommand>;
    beforeAll(() => void (ours = documentedCommands(decodeReply(rawDocs()), release)));
    afterAll(() => recording.close());

    let theirs: typeof ours | undefined;
    const docsOf = async (redis: OracleServer) =>
      (theirs ??= documentedCommands(
        decodeReply(await (await redis.connect(3)).raw(['COMMAND', 'DOCS'])),
        release,
      ));

    const own = all.filter((one) => (reshaped[one.name] ?? referenceOfCommand(one)) === server);
    it.each(own.map(({ name }) => name))('%s has the same arguments, history and flags', (name) =>
      recording.expectSame(name, ours.get(name), async (redis) => (await docsOf(redis)).get(name)),
    );

    it('has every data command and option of the server', async () => {
      const groups = new Set<string>(all.map(({ group }) => group));
      groups.delete('server');
      const keywords = await recording.checkedAnswerTo(
        'keywords',
        [...groups].sort(),
        async (redis) =>
          Object.fromEntries(
            [...(await docsOf(redis))]
              .filter(([, { group }]) => groups.has(group))
              .map(([name, { arguments: parts }]) => [name, tokensOf(parts).map(String)] as const)
              .sort(),
          ),
      );
      const missing = Object.entries(keywords)
        .filter(([name]) => !notOnData.includes(name))
        .flatMap(([name, tokens]) => {
          const syntax = all.find((command) => command.name === name)?.syntax ?? '';
          if (!ours.has(name)) return [name];
          const words = new Set(syntax.toUpperCase().split(/[\s[\](){}|@".]+/));
          return tokens.filter((token) => !words.has(token)).map((token) => `${name} ${token}`);
        });
      expect(missing).toEqual([]);
    });
  });
}

function rawDocs(): string {
  const reply = new ReplyEncoder();
  reply.protocol = 3;
  writeCommandDocs(new CommandTable(dataCommands), [], reply);
  const bytes = reply.take();
  return typeof bytes === 'string' ? bytes : bytes.join('');
}
