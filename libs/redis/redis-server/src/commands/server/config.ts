import { declaredSettings, findOtherDirective } from '@kiwi/cluster-config';
import { globMatch } from '@kiwi/commands';
import { empty, KnownAbsence, OlderRelease, repeated, rpc, text } from '@kiwi/rpc';
import type { ProcessName } from '@kiwi/rpc';
import { parameterBytesMax, parametersFrame } from '@kiwi/state-machine';
import { clusterParameterOf, secretParameters } from '../../parameters/redis-parameters.ts';
import { checkRoomToAsk, othersInScope } from '../../session/ask-others.ts';
import { catchUpBriefly, mayLag } from '../../session/lagging.ts';
import { replyLate } from '../../session/late-replies.ts';
import type { ServerContext, Services } from '../../session/server-context.ts';
import type { ServerCommand, SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { parameterRules } from '../../settings.ts';
import { administrative, container, helpCommand } from '../definitions.ts';
import {
  clusterChangesIn,
  finishAfter,
  logChanges,
  settingsChanged,
  unset,
} from './cluster-config.ts';
import { immutableInRedis, parametersOf } from './config-parameters.ts';
import {
  faultOfUnloggedPassword,
  lacksPassword,
  passwordChangesIn,
  passwordIn,
  passwordPending,
  prepareForPassword,
} from './config-password.ts';
import { rewrite } from './config-rewrite.ts';

const perParameter = 'O(N) for N parameters.';

const get: SessionCommand = {
  ...administrative,
  name: 'config|get',
  syntax: 'parameter...',
  history: [['7.0.0', 'Accepts several patterns.']],
  arity: -3,
  since: '2.0.0',
  summary: 'Returns the parameters that match the patterns.',
  complexity: perParameter,
  barrier: true,
  run(session, args) {
    const patterns = args.slice(2).map((pattern) => pattern.toLowerCase());
    const found = parametersOf(session.context).filter((parameter) =>
      patterns.some((pattern) => globMatch(pattern, parameter.name, true)),
    );
    const write = () => {
      session.reply.map(found.length);
      for (const parameter of found) {
        session.reply.bulk(parameter.name);
        session.reply.bulk(parameter.get(session.context));
      }
    };
    const isShared = found.some(({ name }) => clusterParameterOf(name) !== undefined);
    if (!isShared || session.transactions.isRunning || !mayLag(session.context)) return write();
    finishAfter(session, get, args, catchUpBriefly(session.context), write);
  },
};

const set: SessionCommand = {
  ...administrative,
  name: 'config|set',
  syntax: 'data{parameter value}...',
  history: [['7.0.0', 'Accepts several parameters.']],
  arity: -4,
  since: '2.0.0',
  summary: 'Sets parameters of the cluster or of this node. If one is invalid, none is set.',
  complexity: perParameter,
  tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  barrier: true,
  run(session, args) {
    const { context, transactions } = session;
    // With shards, the router has called `logParameters` already.
    const logging =
      context.shards === null && !transactions.isRunning ? logParameters(context, args) : null;
    if (logging === null) setHere(session, args);
    else finishAfter(session, set, args, logging, () => setHere(session, args));
  },
  stepInMulti(session, args, db) {
    const { context } = session;
    const changes = validClusterChanges(context, args);
    if (changes.length === 0) return undefined;
    if (passwordChangesIn(context, args).length > 0 && context.access.configured.arePending) {
      return { action: () => session.reply.error(passwordPending) };
    }
    return parametersFrame.of({ changes }, db, (refusal, reply) => {
      if (refusal !== null) reply?.error(refusal);
      else if (reply !== null) session.transactions.runStep(set, args);
    });
  },
};

/** Logs the cluster-wide part of a CONFIG SET as `logChanges` does. Null if there is none. */
export function logParameters(
  context: ServerContext,
  args: readonly string[],
): Promise<string | null> | null {
  if (typeof parseChanges(args, context) === 'string') return null;
  const log = () => {
    const changes = validClusterChanges(context, args);
    return changes.length === 0 ? null : logChanges(context, changes);
  };
  if (passwordIn(args) === undefined) return log();
  return prepareForPassword(context).then((failure) => failure ?? log());
}

function validClusterChanges(context: ServerContext, args: readonly string[]) {
  if (typeof parseChanges(args, context) === 'string') return [];
  return [...passwordChangesIn(context, args), ...clusterChangesIn(args)];
}

/**
 * These values reach every node outside the log. A limit must be changeable without a quorum. The
 * log has only the hash of the password, but CONFIG GET and CONFIG REWRITE need its text.
 */
const sharedParameters: ReadonlySet<string> = new Set([
  'requirepass',
  'maxclients',
  'maxmemory-clients',
  'client-output-buffer-limit',
  'client-query-buffer-limit',
  'proto-max-bulk-len',
  'tracking-table-max-keys',
]);

/** The names and values of those in a call of CONFIG SET. */
function sharedChangesIn(args: readonly string[]): string[] {
  return namesOf(args).flatMap((given, i) => {
    const name = given.toLowerCase();
    return sharedParameters.has(name) ? [name, args[2 * i + 3] ?? ''] : [];
  });
}

export function setHere(session: Session, args: readonly string[]): void {
  const { context, reply } = session;
  // With shards, the router sends the whole command to every process.
  const shared = sharedChangesIn(args);
  const isShared =
    shared.length > 0 && context.shards === null && othersInScope(session).length > 0;
  if (isShared) {
    const hasLogged =
      context.parameters.log.isEnabled && validClusterChanges(context, args).length > 0;
    checkRoomToAsk(
      session,
      hasLogged ? 'INDETERMINATE Only the cluster-wide parameters are set.' : 'ERR',
    );
  }
  const refusal = setParameters(context, args);
  if (refusal !== null) return reply.error(refusal);
  logChange(session, args);
  if (isShared) share(session, ['CONFIG', 'SET', ...shared]);
  else reply.ok();
}

function share(session: Session, args: readonly string[]): void {
  const { reply } = session;
  const spread = spreadParameters(session, args, othersInScope(session));
  replyLate(
    session,
    spread.then((failure) => () => (failure === null ? reply.ok() : reply.error(failure))),
  );
}

type Setter = Pick<Session, 'context' | 'address'>;

/** The receiver repeats a CONFIG SET. The client's address takes the place of its first word. */
const repeatSet = rpc('setParameters', repeated(text), empty);

/** Repeats a successful CONFIG SET in these processes. Resolves with an error line or null. */
export async function spreadParameters(
  { context, address }: Setter,
  args: readonly string[],
  to: readonly ProcessName[],
): Promise<string | null> {
  const { processes } = context.sessions;
  const isUnlogged = lacksPassword(context, args);
  const { missing, gap } = await processes.gather(repeatSet, args.with(0, address), to);
  const fault = isUnlogged ? await faultOfUnloggedPassword(context, gap) : null;
  if (fault !== null) return fault;
  const isRevoking = !isUnlogged && passwordIn(args) !== undefined;
  const failure = isRevoking ? ((await context.shards?.users.spreadChange()) ?? null) : null;
  if (failure !== null) return failure;
  const shared = namesOf(['', '', ...sharedChangesIn(args)]).filter((one) => one !== 'requirepass');
  // One that is down forgets a limit anyway, as at any restart.
  const isDown = (error: unknown) =>
    error instanceof KnownAbsence && !(error instanceof OlderRelease);
  if (shared.length > 0 && !missing.every(({ error }) => isDown(error)))
    return `INDETERMINATE ${gap}. The others have the new limit`;
  const local = missing.find(({ process }) => process.machine === processes.self.machine)?.process;
  if (local === undefined) return null;
  return `INDETERMINATE The process of shard ${local.shard} did not confirm the change; repeat it`;
}

export function serveParameters(context: ServerContext): void {
  const { shards, sessions, parameters } = context;
  sessions.processes.serve(repeatSet, async (args) => {
    const isLogged = clusterChangesIn(args).length > 0 || passwordIn(args) !== undefined;
    if (isLogged) await shards?.users.refresh();
    const refusal = setParameters(context, args);
    if (refusal !== null) throw new Error(refusal);
    if (shards === null) return logChange({ context, address: args[0] ?? '' }, args);
    // A restarted process gets the logged values from shard 0, where they may change meanwhile.
    const isLocal = (at: number) => !parameters.has(args[at - (at % 2)] as string);
    shards.keepParameters(args.filter((_, at) => at >= 2 && isLocal(at)));
  });
}

/** Makes the changes of a CONFIG SET that the log does not decide. Returns an error or null. */
export function setParameters(context: ServerContext, args: readonly string[]): string | null {
  const changes = parseChanges(args, context);
  if (typeof changes === 'string') return changes;
  Object.assign(context.settings, changes);
  context.parameters.enforce();
  settingsChanged(context);
  for (const name of namesOf(args).map((one) => one.toLowerCase())) {
    if (parameterRules.names.includes(name)) context.setParameters.add(name);
  }
  return null;
}

/** Valkey's parameters for its logs of large requests and replies. */
const ofLargeCalls =
  /^commandlog-(?:(?:request|reply)-larger-than|large-(?:request|reply)-max-len)$/;

/** The end of the error for a name that CONFIG SET lacks. */
function whyNotSet(name: string): string {
  if (ofLargeCalls.test(name)) return ': Kiwi logs only slow commands, not large ones';
  const setting = declaredSettings.find(({ redisName }) => redisName === name);
  if (setting !== undefined) return `: Kiwi reads ${setting.path} only when it starts`;
  const { instead } = findOtherDirective(name) ?? {};
  return instead === undefined ? '' : `: it has no effect in Kiwi${instead && `. ${instead}`}`;
}

/** Returns all changes or an error line, because nothing may be set unless everything is valid. */
function parseChanges(args: readonly string[], context: ServerContext): object | string {
  if (args.length % 2 !== 0) return "ERR wrong number of arguments for 'config|set' command";
  const parameters = parametersOf(context);
  const changes = {};
  const seen = new Set<string>();
  for (let i = 2; i < args.length; i += 2) {
    const name = (args[i] as string).toLowerCase();
    const parameter = parameters.find((one) => one.name === name);
    if (parameter === undefined) {
      const reason = whyNotSet(name);
      return `ERR Unknown option or number of arguments for CONFIG SET - '${args[i]}'${reason}`;
    }
    const failed = `ERR CONFIG SET failed (possibly related to argument '${args[i]}')`;
    if (seen.has(name)) return `${failed} - duplicate parameter`;
    seen.add(name);
    const value = args[i + 1] as string;
    if (parameter.parse === undefined) {
      // Tools often write back what they have read.
      const isOwn = [value, value.trim().toLowerCase()].includes(parameter.get(context));
      if (isOwn && !immutableInRedis.has(name)) continue;
      return `${failed} - ${parameter.because ?? "can't set immutable config"}`;
    }
    const change = parameter.parse(value, context.settings);
    if (typeof change === 'string') return `${failed} - ${change}`;
    const { passwordRefusal } = context.access;
    if (name === 'requirepass' && value !== '' && passwordRefusal !== null) return passwordRefusal;
    if (value.length > parameterBytesMax && clusterParameterOf(name) !== undefined) {
      return `${failed} - the value is longer than ${parameterBytesMax} bytes`;
    }
    Object.assign(changes, change);
  }
  return changes;
}

/** The parameter names in a call of CONFIG SET. */
function namesOf(args: readonly string[]): readonly string[] {
  return args.slice(2).filter((_, i) => i % 2 === 0);
}

function logChange({ context, address }: Setter, args: readonly string[]): void {
  const names = namesOf(args);
  context.logger.info('config_set', { client: address, parameters: names });
  for (const [i, name] of names.map((one) => one.toLowerCase()).entries()) {
    const value = secretParameters.has(name) ? '***' : (args[2 * i + 3] as string);
    context.audit.parameterSet(address, name, value);
  }
}

export function resetStatistics(
  context: Services<'commands' | 'coordinator' | 'keyspace' | 'statistics'>,
): void {
  const { statistics, commands, keyspace, coordinator } = context;
  statistics.reset();
  commands.resetStatistics();
  keyspace.lookups.reset();
  keyspace.lazyFreedObjects = 0;
  coordinator.statistics.evictedKeys = 0;
  for (const database of keyspace.databases) database.expiryCounts.reset();
}

const resetStat: ServerCommand<'commands' | 'coordinator' | 'keyspace' | 'statistics'> = {
  ...administrative,
  name: 'config|resetstat',
  arity: 2,
  since: '2.0.0',
  summary: 'Sets the counters of INFO to zero.',
  tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  run(session) {
    resetStatistics(session.context);
    session.reply.ok();
  },
};

const help = helpCommand(
  { name: 'config' },
  {
    'GET <pattern> [<pattern> ...]': 'Return the parameters that match.',
    RESETSTAT: 'Set the counters of INFO to zero.',
    REWRITE: 'Write the changed parameters to the configuration file of each node.',
    'SET <name> <value> [<name> <value> ...]':
      'Set parameters of the cluster or of this node. If one is invalid, none is set.',
    'UNSET <name> [<name> ...]': 'Let each node use its configuration for cluster-wide parameters.',
  },
);

export const config: SessionCommand = container<Session>({
  name: 'config',
  since: '2.0.0',
  summary: 'Commands about the parameters of the server.',
  subcommands: [get, set, unset, resetStat, rewrite, help],
});
