import { commandRuleCheck } from '@kiwi/access-control';
import { CommandTable, dataCommands } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { AccessControl } from './access/access-control.ts';
import { AccessLog } from './access/access-log.ts';
import { adoptUsers, CatchUp, reachReadPoint } from './access/catch-up.ts';
import { ConfiguredUsers, readConfiguredUsers } from './access/configured-users.ts';
import type { ClusterUsers, UserFile } from './access/configured-users.ts';
import { RenamedCommands } from './access/renamed-commands.ts';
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
      record: usersRecord,
      logger,
      clock,
      onSettled: () => {
        for (const session of sessions) session.access.clusterUsersTookOver();
      },
    });
  cluster.copy.onChanged = () => {
    users.clusterChanged();
    for (const session of sessions) session.access.usersChanged();
  };
  const log = new AccessLog(clock.wallClock, () => settings.aclLogLengthMax);
  const { shards, coordinator, node, persistence } = options;
  const catchUp = new CatchUp(
    () => shards?.users.refresh() ?? reachReadPoint(coordinator),
    () => shards?.users.areKnown ?? (node.isMember && (persistence?.loading ?? null) === null),
    () => {
      for (const session of sessions) session.access.caughtUp();
    },
  );
  return new AccessControl({ users, commands, settings, log, catchUp, userFile, process });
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

function usersInOwnLog({ coordinator, node, persistence }: RedisServerOptions): ClusterUsers {
  return {
    copy: coordinator.stateMachine.users,
    areKnown: true,
    adopt: (users, replaces) =>
      node.isMember && (persistence?.loading ?? null) === null
        ? adoptUsers(coordinator, users, replaces)
        : Promise.resolve('LOADING This node cannot write yet'),
  };
}
