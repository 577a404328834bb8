/** The part of CONFIG that goes through the log; see `ClusterParameters`. */
import { CommandError, notEveryMember } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { ParameterChange } from '@kiwi/state-machine';
import { clusterParameterOf } from '../../parameters/redis-parameters.ts';
import { replyAfterWork } from '../../session/later-work.ts';
import type { Services } from '../../session/server-context.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import type { Session } from '../../session/session.ts';
import { administrative } from '../definitions.ts';

/** The cluster-wide changes in a call of CONFIG SET. */
export function clusterChangesIn(args: readonly string[]): ParameterChange[] {
  return args.flatMap((arg, at) => {
    const parameter = at >= 2 && at % 2 === 0 ? clusterParameterOf(arg) : undefined;
    return parameter === undefined ? [] : [{ name: parameter.name, value: args[at + 1] ?? '' }];
  });
}

/** Resolves with an error line or null. It logs nothing before the node has joined a cluster. */
export async function logChanges(
  context: Services<'access' | 'node' | 'parameters' | 'persistence' | 'shards'>,
  changes: readonly ParameterChange[],
): Promise<string | null> {
  const { access, node, persistence, shards } = context;
  const { log, configured } = context.parameters;
  if (shards === null && persistence.loading !== null) {
    return 'LOADING Redis is loading the dataset in memory';
  }
  if (shards === null && !node.isMember && !log.isEnabled) return null;
  // A node that lags must not take its cluster for one that is still being upgraded.
  let failure = log.isEnabled ? null : await access.catchUp.run();
  // The edits are older than this change, so they must not come after it.
  if (configured.hasEdits) failure ??= await adoptEdits(context);
  return failure ?? (log.isEnabled ? log.change(changes) : null);
}

/** See `ConfiguredValues`. Resolves with an error line or null. */
export async function adoptEdits(
  context: Services<'access' | 'node' | 'parameters' | 'persistence' | 'shards'>,
): Promise<string | null> {
  const { parameters, access, node, persistence, shards } = context;
  if (shards === null && (persistence.loading !== null || !node.isMember)) return null;
  return parameters.adoptEdits(() => access.catchUp.run());
}

/** Runs `finish` as the rest of a command, unless `outcome` resolves with an error line. */
export function finishAfter(
  session: Session,
  command: SessionCommand,
  args: readonly string[],
  outcome: Promise<string | null>,
  finish: () => void,
): void {
  const work = outcome.then((failure) => ({
    write: () => (failure === null ? finish() : session.reply.error(failure)),
    ms: 0,
  }));
  replyAfterWork(session, command, args, work);
}

/** Tells the parts that keep something derived from the settings. */
export function settingsChanged(
  context: Services<'coordinator' | 'memory' | 'notifications' | 'tracking'>,
): void {
  context.notifications.refresh();
  context.memory.refreshBudget();
  context.coordinator.memory.refresh();
  context.tracking.evict();
}

export const unset: SessionCommand = {
  ...administrative,
  name: 'config|unset',
  flags: [...administrative.flags, 'no_multi'],
  syntax: 'parameter...',
  arity: -3,
  since: '7.2.0',
  revision: revision.sixth,
  summary:
    'Undoes CONFIG SET of cluster-wide parameters, so that each node uses its configuration.',
  barrier: true,
  run(session, args) {
    const names = new Set(args.slice(2).map(clusterNameOf));
    const changes = Array.from(names, (name) => ({ name, value: null }));
    const { context, address } = session;
    finishAfter(session, unset, args, spreadLogged(context, logChanges(context, changes)), () => {
      settingsChanged(context);
      for (const name of names) context.audit.parameterSet(address, name, '(unset)');
      session.reply.ok();
    });
  },
};

function clusterNameOf(text: string): string {
  const parameter = clusterParameterOf(text);
  if (parameter !== undefined) return parameter.name;
  throw new CommandError(`ERR '${text.slice(0, 128)}' is not a cluster-wide parameter`);
}

/** Completes `logChanges` for a command that must not fall back to changing only this process. */
export async function spreadLogged(
  context: Services<'parameters' | 'shards'>,
  logging: Promise<string | null>,
): Promise<string | null> {
  const failure = await logging;
  if (failure !== null || !context.parameters.log.isEnabled) return failure ?? notEveryMember;
  await context.shards?.users.refreshEverywhere();
  return null;
}
