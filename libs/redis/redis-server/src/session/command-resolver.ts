import { refusalOf } from '../refused-commands.ts';
import type { RegisteredCommand } from './command-registry.ts';
import type { Session } from './session.ts';

/** Finds the commands that a client names. Where it returns null, it has dealt with the request. */
export class CommandResolver {
  protected readonly session: Session;

  constructor(session: Session) {
    this.session = session;
  }

  /** Undoes the renaming of a command. */
  withRealName(args: string[]): string[] | null {
    const call = this.session.context.access.renamed?.resolve(args) ?? args;
    if (typeof call !== 'string') return call;
    this.session.transactions.reject(call);
    return null;
  }

  commandOf(args: readonly string[]): RegisteredCommand | null {
    const { context, traffic } = this.session;
    let command = context.commands.find(args[0] as string);
    if (command !== undefined && command.subcommands !== null && args.length > 1) {
      command = command.subcommands.get((args[1] as string).toLowerCase());
    }
    if (command === undefined) this.unknown(args);
    else traffic.lastCommand = command.name;
    return command ?? null;
  }

  protected unknown(args: readonly string[]): void {
    const { context, transactions } = this.session;
    if (isHttpLine(args[0] as string)) this.session.abort();
    else transactions.reject(refusalOf(args) ?? context.commands.table.unknownCommand(args));
  }
}

/**
 * Whether a "command" is a line of an HTTP request. A web page can make a browser send one whose
 * body contains commands, so the connection ends before them, as in redis-server.
 */
function isHttpLine(name: string): boolean {
  return /^(?:post|host:)$/i.test(name);
}
