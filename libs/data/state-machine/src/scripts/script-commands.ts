import { CommandError, containerOf, helpLines } from '@kiwi/commands';
import type { DataCommand, KeySpec } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { ScriptEngine, ScriptRequest } from './script-engine.ts';

/** The keys of a call after its script and their number. `isUnknown` adds Redis's remark. */
export function writtenKeys(isUnknown: boolean): KeySpec {
  const notes = 'A script may read and write any of its keys.';
  const keys = { type: 'keynum', count: 2, first: 3, step: 1 } as const;
  return { ...keys, flags: ['RW', 'access', 'update'], ...(isUnknown && { notes }) };
}

export function readKeys(isUnknown: boolean): KeySpec {
  const notes = 'A script may read any of its keys.';
  const keys = { type: 'keynum', count: 2, first: 3, step: 1 } as const;
  return { ...keys, flags: ['RO', 'access'], ...(isUnknown && { notes }) };
}

/** What the commands that run a script or function have in common. */
export function callableOf(
  what: 'script' | 'sha1' | 'function',
): Pick<DataCommand, 'syntax' | 'arity' | 'group' | 'categories' | 'complexity' | 'flags'> {
  return {
    syntax: `${what} numkeys:integer [key...] [arg...]`,
    arity: -3,
    group: 'scripting',
    categories: ['slow', 'scripting'],
    complexity: 'That of the script.',
    flags: ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys', 'movablekeys'],
  };
}

export const subcommand = {
  group: 'scripting' as const,
  categories: ['slow', 'scripting'],
  keys: [],
  work: 'constant' as const,
};

const help = helpLines('SCRIPT', [
  'DEBUG (YES|SYNC|NO)',
  '    Not supported.',
  'EXISTS <sha1> [<sha1> ...]',
  '    Shows which of these scripts are in the cache.',
  'FLUSH [ASYNC|SYNC]',
  '    Forgets all scripts, on every node.',
  'KILL',
  '    Ends the running script, unless it has written.',
  'LOAD <script>',
  '    Stores a script for EVALSHA, on every node.',
  'SHOW <sha1>',
  '    Returns the source of a script in the cache.',
]);

/** The commands that run and manage scripts. */
export function scriptCommands(engine: ScriptEngine): readonly DataCommand[] {
  const handlerOf =
    (isReadOnly: boolean, run: (request: ScriptRequest) => void): DataCommand['handler'] =>
    (context, args, reply) =>
      run({ context, args, reply, isReadOnly });
  const evaluate = (request: ScriptRequest): void => engine.evaluate(request);
  const evaluateKnown = (request: ScriptRequest): void => engine.evaluateKnown(request);

  const callKnown: DataCommand = {
    ...callableOf('sha1'),
    name: 'evalsha',
    keys: [writtenKeys(false)],
    since: '2.6.0',
    summary: 'Runs a Lua script that is named by its SHA-1.',
    isLogged: true,
    runsScript: true,
    logFeature: 'scripts',
    work: 'constant',
    handler: handlerOf(false, evaluateKnown),
  };
  const readKnown: DataCommand = {
    ...callKnown,
    isLogged: false,
    handler: handlerOf(true, evaluateKnown),
  };

  return [
    {
      ...callableOf('script'),
      name: 'eval',
      keys: [writtenKeys(true)],
      since: '2.6.0',
      summary: 'Runs a Lua script.',
      isLogged: true,
      runsScript: true,
      logFeature: 'scripts',
      work: 'constant',
      handler: handlerOf(false, evaluate),
    },
    { ...callKnown, readingForm: (args) => (engine.needsNoLog(args) ? readKnown : null) },
    {
      ...callableOf('script'),
      name: 'eval_ro',
      flags: ['readonly', ...callableOf('script').flags],
      keys: [readKeys(true)],
      since: '7.0.0',
      summary: 'Runs a Lua script that only reads.',
      work: 'constant',
      handler: handlerOf(true, evaluate),
    },
    {
      ...callableOf('sha1'),
      name: 'evalsha_ro',
      flags: ['readonly', ...callableOf('sha1').flags],
      keys: [readKeys(false)],
      since: '7.0.0',
      summary: 'Runs a Lua script that only reads and is named by its SHA-1.',
      work: 'constant',
      handler: handlerOf(true, evaluateKnown),
    },
    containerOf(
      {
        name: 'script',
        group: 'scripting',
        since: '2.6.0',
        summary: 'Stores and forgets Lua scripts.',
      },
      [
        {
          ...subcommand,
          name: 'script|load',
          syntax: 'script',
          arity: 3,
          flags: ['noscript', 'stale'],
          since: '2.6.0',
          summary: 'Stores a Lua script for EVALSHA.',
          complexity: 'O(N) for a script of N bytes.',
          tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
          isLogged: true,
          logFeature: 'scripts',
          handler: ({ keyspace }, args, reply) =>
            reply.bulk(engine.load(args[2] as string, keyspace.revision)),
        },
        {
          ...subcommand,
          name: 'script|exists',
          syntax: 'sha1...',
          arity: -3,
          flags: ['noscript'],
          since: '2.6.0',
          summary: 'Returns which scripts are in the cache.',
          complexity: 'O(1) per digest.',
          tips: ['request_policy:all_shards', 'response_policy:agg_logical_and'],
          handler: (_, args, reply) => {
            reply.array(args.length - 2);
            for (const sha of args.slice(2)) {
              reply.integer(engine.store.find(sha.toLowerCase()) === undefined ? 0 : 1);
            }
          },
        },
        {
          ...subcommand,
          name: 'script|show',
          syntax: 'sha1',
          arity: 3,
          flags: ['noscript', 'stale'],
          since: '8.0.0',
          revision: revision.second,
          summary: 'Returns the source of a script in the cache.',
          complexity: 'O(1)',
          handler: (_, args, reply) => {
            const script = engine.store.find((args[2] as string).toLowerCase());
            if (script === undefined) throw new CommandError('NOSCRIPT No matching script.');
            reply.bulk(script.source);
          },
        },
        {
          ...subcommand,
          name: 'script|flush',
          syntax: '[flush-type(ASYNC | SYNC)@6.2.0]',
          arity: -2,
          flags: ['noscript'],
          since: '2.6.0',
          history: [['6.2.0', 'Accepts ASYNC and SYNC.']],
          summary: 'Forgets all scripts.',
          complexity: 'O(N) for N cached scripts.',
          tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
          isLogged: true,
          logFeature: 'scripts',
          handler: (_, args, reply) => {
            const isKnown = args.length === 2 || /^a?sync$/i.test(args[2] as string);
            if (args.length > 3 || !isKnown) {
              throw new CommandError('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
            }
            engine.store.clear();
            reply.ok();
          },
        },
        {
          ...subcommand,
          name: 'script|kill',
          arity: 2,
          flags: ['noscript', 'allow_busy'],
          since: '2.6.0',
          summary: 'Ends the running script.',
          complexity: 'O(1)',
          tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
          handler: () => {
            throw new CommandError('NOTBUSY No scripts in execution right now.');
          },
        },
        {
          ...subcommand,
          name: 'script|debug',
          syntax: 'mode(YES | SYNC | NO)',
          arity: 3,
          flags: ['noscript'],
          since: '3.2.0',
          summary: 'Is refused, because scripts run on every node at once.',
          complexity: 'O(1)',
          handler: () => {
            throw new CommandError(
              'ERR SCRIPT DEBUG is not supported: scripts run on every node of a cluster at once',
            );
          },
        },
        {
          ...subcommand,
          name: 'script|help',
          arity: 2,
          flags: ['loading', 'stale'],
          since: '5.0.0',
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
