import { CommandError, containerOf, globMatch, helpLines, WorkingMemory } from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { readFunctionPayload, writeFunctionPayload } from '@kiwi/rdb';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { StoredLibrary } from './function-store.ts';
import { callableOf, readKeys, subcommand, writtenKeys } from './script-commands.ts';
import type { ScriptEngine } from './script-engine.ts';

const written = {
  ...subcommand,
  categories: ['write', 'slow', 'scripting'],
  logFeature: 'scripts',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
} as const;

const help = helpLines('FUNCTION', [
  'LOAD [REPLACE] <code>',
  '    Adds a library of functions, on every node.',
  'DELETE <library>',
  '    Deletes a library.',
  'LIST [LIBRARYNAME <pattern>] [WITHCODE]',
  '    Lists libraries and their functions.',
  'STATS',
  '    Counts libraries and functions.',
  'KILL',
  '    Ends the running function, unless it has written.',
  'FLUSH [ASYNC|SYNC]',
  '    Deletes all libraries.',
  'DUMP',
  '    Returns all libraries as one value for RESTORE.',
  'RESTORE <value> [FLUSH|APPEND|REPLACE]',
  '    Adds the libraries of a value. Deletes all others first (FLUSH), or replaces those with the',
  '    same name (REPLACE).',
]);

/** The commands that call and manage functions. */
export function functionCommands(engine: ScriptEngine): readonly DataCommand[] {
  const { functions } = engine;
  /** A replica has got the change with the copy that came first, and would fail on it. */
  const unlessRepeat =
    (change: DataCommand['handler']): DataCommand['handler'] =>
    (context, args, reply) => {
      const before = functions.libraries;
      change(context, args, reply);
      const after = functions.libraries;
      const isSame = after.length === before.length && after.every((one, i) => one === before[i]);
      if (isSame && functions.changes.version > 0) engine.effects?.replace();
    };
  return [
    {
      ...callableOf('function'),
      name: 'fcall',
      keys: [writtenKeys(true)],
      since: '7.0.0',
      summary: 'Calls a function.',
      complexity: 'That of the function.',
      isLogged: true,
      runsScript: true,
      logFeature: 'scripts',
      work: 'constant',
      handler: (context, args, reply) =>
        engine.callFunction({ context, args, reply, isReadOnly: false }),
    },
    {
      ...callableOf('function'),
      name: 'fcall_ro',
      flags: ['readonly', ...callableOf('function').flags],
      keys: [readKeys(true)],
      since: '7.0.0',
      summary: 'Calls a function that only reads.',
      complexity: 'That of the function.',
      work: 'constant',
      handler: (context, args, reply) =>
        engine.callFunction({ context, args, reply, isReadOnly: true }),
    },
    containerOf(
      {
        name: 'function',
        group: 'scripting',
        since: '7.0.0',
        summary: 'Stores and lists libraries of functions.',
      },
      [
        {
          ...written,
          name: 'function|load',
          syntax: '[REPLACE] function-code',
          arity: -3,
          flags: ['write', 'denyoom', 'noscript'],
          since: '7.0.0',
          summary: 'Adds a library of functions.',
          complexity: 'O(N) for a library of N bytes.',
          handler: unlessRepeat(({ keyspace }, args, reply) => {
            const options = args.slice(2, -1);
            const unknown = options.find((option) => option.toLowerCase() !== 'replace');
            if (unknown !== undefined)
              throw new CommandError(`ERR Unknown option given: ${unknown}`);
            const request = { command: 'load', rules: keyspace.revision } as const;
            reply.bulk(functions.add(args.at(-1) as string, options.length > 0, request));
          }),
        },
        {
          ...written,
          name: 'function|delete',
          syntax: 'library-name',
          arity: 3,
          flags: ['write', 'noscript'],
          since: '7.0.0',
          summary: 'Removes one library.',
          complexity: 'O(1)',
          handler: unlessRepeat((_, args, reply) => {
            if (!functions.delete(args[2] as string))
              throw new CommandError('ERR Library not found');
            reply.ok();
          }),
        },
        {
          ...written,
          name: 'function|flush',
          syntax: '[flush-type(ASYNC | SYNC)]',
          arity: -2,
          flags: ['write', 'noscript'],
          since: '7.0.0',
          summary: 'Removes every library.',
          complexity: 'O(N) for N functions.',
          handler: (_, args, reply) => {
            if (args.length > 3) throw tooManyArguments(args);
            const isKnown = args.length === 2 || /^a?sync$/i.test(args[2] as string);
            if (!isKnown) {
              throw new CommandError('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
            }
            functions.clear();
            reply.ok();
          },
        },
        {
          ...written,
          name: 'function|restore',
          syntax: 'serialized-value [policy(FLUSH | APPEND | REPLACE)]',
          arity: -3,
          flags: ['write', 'denyoom', 'noscript'],
          since: '7.0.0',
          summary: 'Adds the libraries of a value that FUNCTION DUMP returned.',
          complexity: 'O(N) for N restored functions.',
          handler: unlessRepeat((context, args, reply) => restore(engine, context, args, reply)),
        },
        {
          ...subcommand,
          name: 'function|dump',
          arity: 2,
          flags: ['noscript'],
          since: '7.0.0',
          summary: 'Returns all libraries as one value.',
          complexity: 'O(N) where N is the number of functions',
          handler: (_, __, reply) =>
            reply.bulk(writeFunctionPayload(functions.libraries.map(({ source }) => source))),
        },
        {
          ...subcommand,
          name: 'function|list',
          syntax: '[LIBRARYNAME library-name-pattern] [WITHCODE]',
          arity: -2,
          flags: ['noscript'],
          since: '7.0.0',
          summary: 'Lists libraries and their functions.',
          complexity: 'O(N) where N is the number of functions',
          tips: ['nondeterministic_output_order'],
          handler: (_, args, reply) => list(functions.libraries, args, reply),
        },
        {
          ...subcommand,
          name: 'function|stats',
          arity: 2,
          flags: ['noscript', 'allow_busy'],
          since: '7.0.0',
          summary: 'Counts libraries and functions.',
          complexity: 'O(1)',
          tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
          handler: (context, _, reply) => {
            const { libraries } = functions;
            reply.map(2);
            reply.bulk('running_script');
            writeRunning(engine, reply, context.permittedPatternsOf === undefined);
            reply.bulk('engines');
            reply.map(1);
            reply.bulk('LUA');
            reply.map(2);
            reply.bulk('libraries_count');
            reply.integer(libraries.length);
            reply.bulk('functions_count');
            reply.integer(libraries.reduce((sum, one) => sum + one.library.functions.size, 0));
          },
        },
        {
          ...subcommand,
          name: 'function|kill',
          arity: 2,
          flags: ['noscript', 'allow_busy'],
          since: '7.0.0',
          summary: 'Ends the running function.',
          complexity: 'O(1)',
          tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
          handler: () => {
            throw new CommandError('NOTBUSY No scripts in execution right now.');
          },
        },
        {
          ...subcommand,
          name: 'function|help',
          arity: 2,
          flags: ['loading', 'stale'],
          since: '7.0.0',
          summary: 'Lists the subcommands.',
          complexity: 'O(1)',
          handler: (_, __, reply) => {
            reply.array(help.length);
            for (const line of help) reply.simple(line);
          },
        },
      ],
    ),
  ];
}

/** @param showsArguments any argument of a function may name a key */
function writeRunning(engine: ScriptEngine, reply: ReplySink, showsArguments: boolean): void {
  const { running } = engine.control;
  if (running === null) {
    reply.null();
    return;
  }
  reply.map(3);
  reply.bulk('name');
  reply.bulk(running.functionName ?? '');
  reply.bulk('command');
  const args = showsArguments ? running.args : running.args.slice(0, 2);
  reply.array(args.length);
  for (const arg of args) reply.bulk(arg);
  reply.bulk('duration_ms');
  reply.integer(Math.round(engine.runningMs()));
}

function tooManyArguments([, name]: readonly string[]): CommandError {
  return new CommandError(
    `ERR unknown subcommand or wrong number of arguments for '${name}'. Try FUNCTION HELP.`,
  );
}

function restore(
  { functions }: ScriptEngine,
  context: CommandContext,
  args: readonly string[],
  reply: ReplySink,
): void {
  if (args.length > 4) throw tooManyArguments(args);
  const policy = (args[3] ?? 'append').toLowerCase();
  if (!['flush', 'append', 'replace'].includes(policy)) {
    throw new CommandError(
      'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
    );
  }
  const rules = context.keyspace.revision;
  const memory = new WorkingMemory(context);
  const sources = readFunctionPayload(args[2] as string, (bytes) => memory.hold(bytes));
  if (sources === null) throw new CommandError('ERR DUMP payload version or checksum are wrong');
  functions.atomically(() => {
    if (policy === 'flush') functions.clear();
    for (const source of sources)
      functions.add(source, policy === 'replace', { command: 'restore', rules });
  });
  reply.ok();
}

function list(
  libraries: readonly StoredLibrary[],
  args: readonly string[],
  reply: ReplySink,
): void {
  let pattern: string | null = null;
  let withCode = false;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'withcode' && !withCode) withCode = true;
    else if (option === 'libraryname' && pattern === null) {
      const next = args[++i];
      if (next === undefined) throw new CommandError('ERR library name argument was not given');
      pattern = next;
    } else throw new CommandError(`ERR Unknown argument ${args[i]}`);
  }
  const found = libraries.filter(({ name }) => pattern === null || globMatch(pattern, name));
  reply.array(found.length);
  for (const { name, source, library } of found) {
    reply.map(withCode ? 4 : 3);
    reply.bulk('library_name');
    reply.bulk(name);
    reply.bulk('engine');
    reply.bulk('LUA');
    reply.bulk('functions');
    reply.array(library.functions.size);
    for (const [one, { flags, description }] of library.functions) {
      reply.map(3);
      reply.bulk('name');
      reply.bulk(one);
      reply.bulk('description');
      reply.bulkOrNull(description);
      reply.bulk('flags');
      reply.set(flags.length);
      for (const flag of flags) reply.simple(flag);
    }
    if (withCode) {
      reply.bulk('library_code');
      reply.bulk(source);
    }
  }
}
