import type { Coordinator } from '@kiwi/coordinator';
import type { Keyspace } from '@kiwi/keyspace';
import { auditCall, isAudited } from './session/audited-calls.ts';
import type { CallWatches } from './session/call-watches.ts';
import { CommandRegistry } from './session/command-registry.ts';
import { Session } from './session/session.ts';
import type { ServerSettings } from './settings.ts';
import { CommandObserver } from './statistics/command-observer.ts';
import { ScriptCalls } from './statistics/script-calls.ts';
import { ServerStatistics } from './statistics/server-statistics.ts';

interface Observed {
  readonly coordinator: Coordinator;
  readonly keyspace: Keyspace;
  readonly commands: CommandRegistry;
  readonly settings: ServerSettings;
  readonly statistics: ServerStatistics;
  readonly watches: CallWatches | null;
  readonly now: () => number;
}

/** Makes commands and scripts report to the statistics, the slow log and the audit log. */
export function observeCommands(observed: Observed): CommandObserver {
  const { coordinator, keyspace, commands, settings, statistics, watches, now } = observed;
  const { stateMachine } = coordinator;
  for (const command of commands.all) {
    for (const one of command.subcommands?.values() ?? [command])
      one.watch = watches?.watchOf(one) ?? null;
  }
  const { lookups } = keyspace;
  const observer = new CommandObserver({ commands, settings, statistics, lookups, now });
  stateMachine.executor.observe(observer);
  stateMachine.scripts?.observe(
    new ScriptCalls({
      coordinator,
      commands,
      settings,
      statistics,
      lookups,
      watches,
      now,
      audit(name, args) {
        const { running } = coordinator;
        if (running instanceof Session && isAudited(name)) auditCall(running, name, args);
      },
    }),
  );

  return observer;
}
