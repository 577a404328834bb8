import { commandRuleCheck } from '@kiwi/access-control';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import type { Timers } from '@kiwi/kernel';
import { AccessControl } from './access/access-control.ts';
import { AccessLog } from './access/access-log.ts';
import { adoptUsers, CatchUp, reachReadPoint } from './access/catch-up.ts';
import { ConfiguredPassword } from './access/configured-password.ts';
import { ConfiguredUsers, readConfiguredUsers } from './access/configured-users.ts';
import type { ClusterUsers } from './access/configured-users.ts';
import type { UserFile } from './access/user-file.ts';
import { RenamedCommands } from './access/renamed-commands.ts';
import { parameterLogOf } from './cluster-parameters.ts';
import { sessionCommands } from './commands/session-commands.ts';
import { isForeignName } from './refused-commands.ts';
import type { RedisServerOptions } from './server-options.ts';
import type { Services } from './session/server-context.ts';
import type { SessionRegistry } from './session/session-registry.ts';
import type { ServerSettings } from './settings.ts';

/**
 * Connects the users of the cluster and of the configuration with the sessions of a server.
 * @throws ConfigError if users or renamed commands of the configuration are not valid
 */
export function createAccessControl(
  options: RedisServerOptions,
  commands: CommandTable,
  sessions: SessionRegistry,
  { clock, process }: Services<'clock' | 'process'>,
  predecessor: RedisServerOptions['predecessor'],
): AccessControl {
  const { settings, userFile = null, usersRecord = null, logger } = options;
  const cluster = options.shards?.users ?? usersInOwnLog(options);
  const users =
    predecessor?.access.configured ??
    new ConfiguredUsers({
      users: readConfiguredUsers(userFile, settings, commandRuleCheck(commands, isForeignName)),
      cluster,
      password: configuredPassword(options, cluster, sessions, clock),
      record: usersRecord,
      logger,
      clock,
      onSettled: () => {
        for (const session of sessions) session.access.clusterUsersTookOver();
      },
    });
  const log = new AccessLog(clock.wallClock, () => settings.aclLogLengthMax);
  const { shards, coordinator, node } = options;
  const catchUp = new CatchUp({
    read: () => shards?.users.refresh() ?? reachReadPoint(coordinator),
    isPossible: () => shards?.users.areKnown ?? canWrite(options),
    isAlone: () => (shards ?? null) === null && node.isMember && node.members.length === 1,
    atEndOfTurn: clock.atEndOfTurn,
  });
  const lacksSecret = options.lacksSecret ?? false;
  return new AccessControl({
    users,
    commands,
    settings,
    log,
    catchUp,
    userFile,
    process,
    lacksSecret,
  });
}

function configuredPassword(
  options: RedisServerOptions,
  cluster: ClusterUsers,
  sessions: SessionRegistry,
  clock: Timers,
): ConfiguredPassword {
  const { settings, shards, coordinator, node, logger } = options;
  return new ConfiguredPassword({
    settings,
    clusterDefault: () => cluster.copy.default,
    log: shards?.users.parameters ?? parameterLogOf(coordinator),
    catchUp: () =>
      shards?.users.refresh() ??
      (canWrite(options) ? reachReadPoint(coordinator) : Promise.resolve(cannotWrite)),
    isLeader: () => (shards?.index ?? 0) === 0 && node.role === 'leader',
    record: options.passwordRecord ?? null,
    logger,
    clock,
    onSettled: () => {
      for (const session of sessions) session.access.usersChanged();
    },
  });
}

/**
 * Throws what {@link createAccessControl} would, without a server.
 * @param added the commands of scripts and of the extension
 */
export function checkAccessSettings(
  settings: ServerSettings,
  userFile: UserFile | null,
  added: readonly CommandInfo[],
): void {
  const commands = new CommandTable([...dataCommands, ...sessionCommands, ...added]);
  readConfiguredUsers(userFile, settings, commandRuleCheck(commands, isForeignName));
  new RenamedCommands(settings.renamedCommands, commands);
}

const cannotWrite = 'LOADING This node cannot write yet';

function canWrite({ node, persistence }: RedisServerOptions): boolean {
  return node.isMember && (persistence?.loading ?? null) === null;
}

function usersInOwnLog(options: RedisServerOptions): ClusterUsers {
  const { coordinator } = options;
  return {
    copy: coordinator.stateMachine.users,
    revocations: coordinator.stateMachine.revocations,
    areKnown: true,
    adopt: (users, replaces) =>
      canWrite(options) ? adoptUsers(coordinator, users, replaces) : Promise.resolve(cannotWrite),
  };
}
