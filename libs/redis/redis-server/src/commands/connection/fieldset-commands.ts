import { fieldsetHandlers } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import type { SessionCommand } from '../../session/session-command.ts';

/**
 * Lets the subcommands of HIMPORT that change fieldsets run in the session of a client. Scripts
 * keep using their handlers.
 */
export function withSessionFieldsets(container: DataCommand): DataCommand {
  if (container.name !== 'himport') return container;
  const subcommands = (container.subcommands ?? []).map((command) => {
    const { name } = command;
    const inSession = {
      barrier: true,
      run: (session, args) => session.fieldsets.run(name, args),
    } satisfies Partial<SessionCommand>;
    return name in fieldsetHandlers ? { ...command, ...inSession } : command;
  });
  return { ...container, subcommands };
}
