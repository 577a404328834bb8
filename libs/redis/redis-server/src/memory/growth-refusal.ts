import { CommandError } from '@kiwi/commands';
import { waitingBytes } from '@kiwi/state-machine';
import type { RegisteredCommand } from '../commands/command-registry.ts';
import type { Session } from '../session/session.ts';

/** Smaller commands may always wait. Each connection has only one, and it may free memory. */
const freeWaitBytes = 4096;

/**
 * An error line if a call would add more scripts, users or waiting commands than there is memory
 * for, else null. Calls that add nothing always run, such as SCRIPT LOAD of a known script.
 */
export function refusalOfGrowth(
  session: Session,
  command: RegisteredCommand,
  args: readonly string[],
): string | null {
  // The first attempt may have been executed, and an error would deny that.
  if (session.guest?.ticket?.isRetry === true) return null;
  const { clientState } = session.context.memory;
  const { scripts } = session.context.replica.stateMachine;
  // The commands before it in its transaction may add as much as they hold.
  const withQueued = (bytes: number) =>
    bytes <= 0 ? 0 : bytes + (session.transactions.queued?.memoryBytes ?? 0);
  switch (command.info.name) {
    case 'script|load': {
      const growth = scripts?.store.growthBy(args[2] as string) ?? 0;
      return clientState.refusalOf('scripts', withQueued(growth));
    }
    case 'function|load':
    case 'function|restore': {
      const length = args.reduce((sum, arg) => sum + arg.length, 0);
      return clientState.refusalOf('scripts', withQueued(length));
    }
    case 'acl|setuser':
      return clientState.refusalOf('users', withQueued(growthOfUser(session, args)));
    default: {
      const bytes = command.mayBlock(args) ? waitingBytes(args) : 0;
      return bytes <= freeWaitBytes ? null : clientState.refusalOf('watches', bytes);
    }
  }
}

function growthOfUser({ context }: Session, [, , name = '', ...rules]: readonly string[]): number {
  const { users } = context.replica.stateMachine;
  try {
    return users.growthBy(users.changed(name, rules, null));
  } catch (error) {
    // The command reports its invalid rule itself.
    if (error instanceof CommandError) return 0;
    throw error;
  }
}
