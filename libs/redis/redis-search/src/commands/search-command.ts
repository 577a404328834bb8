import { CommandError } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { replyAfterWork } from '@kiwi/redis-server';
import type { Extension, Session, SessionCommand } from '@kiwi/redis-server';
import type { ReplySink } from '@kiwi/resp-protocol';
import { accessRevoked } from '@kiwi/state-machine';
import type { Call } from '../calls/call.ts';
import type { Calls } from '../calls/calls.ts';
import type { Task } from '../calls/task.ts';
import { indexChanged, targetOf } from '../corpus/corpus.ts';
import type { Corpus, Target } from '../corpus/corpus.ts';
import type { Cursors } from '../cursors/cursors.ts';
import type { LeaseCalls } from '../cursors/lease-calls.ts';
import type { QueryCounts } from './query-counts.ts';

/** What commands use of the search of their node. */
export interface SearchParts extends Extension {
  readonly calls: Calls;
  readonly corpus: Corpus;
  readonly openCursors: Cursors;
  readonly queryCounts: QueryCounts;
  readonly leaseCalls: LeaseCalls;
}

/** One call of a command by a client. */
export interface Request {
  readonly command: CommandInfo;
  readonly args: readonly string[];
  readonly session: Session;
  readonly call: Call;
  readonly search: SearchParts;
}

/** Writes the one reply of a call. */
export type Reply = (reply: ReplySink & { raw(encoded: string): void }) => void;

export const ok: Reply = (reply) => reply.ok();

type Details = Omit<CommandInfo, 'group' | 'keys' | 'subcommands'> &
  Pick<SessionCommand, 'refusalInMulti' | 'stepInMulti' | 'logFeature'>;

const notInMulti =
  'ERR Command not allowed inside a transaction. Change indexes outside MULTI. Only FT.CREATE can be inside, and only without shards';

/** What the commands have in common that only read, and those that change definitions. */
export const reading = {
  flags: ['readonly', 'noscript'],
  categories: ['read', 'slow', 'search'],
} as const;
export const changing = {
  flags: ['write', 'noscript'],
  categories: ['write', 'slow', 'search'],
  complexity: 'O(1)',
  refusalInMulti: (): string | null => notInMulti,
} as const;

/** They always take a read index, and are too frequent for a second one. */
const queries = new Set(['ft.search', 'ft.aggregate']);

/** A command begins again this often while its index is being changed. */
const attemptsMax = 8;

/**
 * Defines a command whose work is a task. It waits for the earlier commands of its connection, and
 * later ones wait for it. Within EXEC, it runs at once.
 */
export function searchCommand(
  details: Details,
  handle: (request: Request) => Task<Reply>,
): SessionCommand {
  const command: SessionCommand = {
    ...details,
    group: 'search',
    keys: [],
    barrier: true,
    usesData: true,
    checksStamp: queries.has(details.name),
    logFeature: details.logFeature ?? 'indexes',
    run(session, args) {
      const search = session.context.extension as SearchParts;
      const taskOf = (call: Call) => repeated(handle, { command, args, session, call, search });
      if (session.transactions.isRunning) {
        const { appliedIndex } = session.context.coordinator.stateMachine;
        return search.calls.runNow(taskOf, { session }, appliedIndex)(session.reply);
      }
      let call: Call;
      const { stamp } = session;
      const unlessRevoked = (write: () => void) => (): void => {
        const { revocations } = session.context.access.configured;
        if (command.checksStamp === true && revocations.refuses(stamp))
          throw new CommandError(accessRevoked);
        write();
      };
      const work = search.calls
        .run((own) => taskOf((call = own)), { session })
        .then(
          (write) => ({ ms: call.workMs, write: unlessRevoked(() => write(session.reply)) }),
          (error: unknown) => ({
            ms: call.workMs,
            write: unlessRevoked(() => {
              throw error;
            }),
          }),
        );
      replyAfterWork(session, command, args, work);
    },
  };
  return command;
}

function* repeated(handle: (request: Request) => Task<Reply>, request: Request): Task<Reply> {
  for (let attempts = 1; ; attempts++) {
    try {
      return yield* handle(request);
    } catch (error) {
      if (error !== indexChanged || attempts === attemptsMax) throw error;
    }
  }
}

/** Clients look for these texts of RediSearch 2: the first from queries, the second otherwise. */
export const noSuchIndex = (name: string): CommandError =>
  new CommandError(`${name.slice(0, 128)}: no such index`);
export const unknownIndex = (): CommandError => new CommandError('Unknown index name');

/** Finds the index of the first argument, as of a read index, if the user may use it. */
export function* namedIndex(
  request: Request,
  missing: (name: string) => CommandError,
): Task<Target> {
  const name = request.args[1] as string;
  const stored = (yield* request.search.corpus.catalog(request.call)).find(name);
  if (stored === undefined) throw missing(name);
  const target = targetOf(stored, name);
  checkAccess(request, target.definition.prefixes);
  return target;
}

/**
 * A user needs all keys of an index, because counts and scores would tell of the others. To change
 * the index or its aliases, it must be able to write them, because that changes what others find.
 */
export function checkAccess(
  { session, command, args }: Pick<Request, 'session' | 'command' | 'args'>,
  prefixes: readonly string[],
): void {
  if (session.access.isFree) return;
  const writes = command.flags.includes('write');
  const refusal = session.access.refusalOfPrefixes({ command, args, prefixes, writes });
  if (refusal !== null) throw new CommandError(refusal);
}
