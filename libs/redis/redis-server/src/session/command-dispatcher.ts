import type { DataCommand } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { RequestParser } from '@kiwi/resp-protocol';
import { refusalOf } from '../refused-commands.ts';
import { Admission } from './admission.ts';
import { readingCall } from './client.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { loggedCallOf, ownFrame } from './logged-call.ts';
import type { LoggedCall } from './logged-call.ts';
import { executeSessionCommand } from './session-command.ts';
import type { SessionCommand } from './session-command.ts';
import type { Session } from './session.ts';
import { steeringOf } from './steering.ts';

/**
 * Takes each command of a connection through four steps. It resolves the name, has the command
 * admitted, routes it to a transaction, another shard or this node, and executes it there. A data
 * command goes to the replica, and a session command runs in order with the other replies.
 */
export class CommandDispatcher {
  readonly #session: Session;
  /** Holds the frame of the current command. */
  readonly #parser: RequestParser;
  readonly #admission: Admission;

  constructor(session: Session, parser: RequestParser) {
    this.#session = session;
    this.#parser = parser;
    this.#admission = new Admission(session);
  }

  /**
   * @param received the first one is the name
   * @returns false when the command must wait, and be dispatched again
   */
  dispatch(received: string[]): boolean {
    const args = this.#withRealName(received);
    const command = args && this.#resolve(args);
    if (args === null || command === null) return true;
    const placement = this.#admission.admit(command, args);
    if (placement === 'later') return false;
    if (placement !== 'refused') this.#routePortably(command, args, placement === 'here');
    return true;
  }

  /** Undoes the renaming of a command. A name that is gone gets its error, and null is returned. */
  #withRealName(args: string[]): string[] | null {
    const { context, guest } = this.#session;
    if (context.access.renamed === null || guest !== null) return args;
    const call = context.access.renamed.resolve(args);
    if (typeof call === 'string') return this.#unknown(call);
    return call === args ? args : this.#rewritten(call);
  }

  /** Returns null for something that is no command, and has dealt with it. */
  #resolve(args: readonly string[]): RegisteredCommand | null {
    const session = this.#session;
    const { commands } = session.context;
    let command = commands.find(args[0] as string);
    if (command !== undefined && command.subcommands !== null && args.length > 1) {
      command = command.subcommands.get((args[1] as string).toLowerCase());
    }
    if (command !== undefined) {
      session.traffic.lastCommand = command.info.name;
      return command;
    }
    if (session.guest?.handle(args) === true) return null;
    if (isHttpLine(args[0] as string)) session.abort();
    else this.#unknown(refusalOf(args) ?? commands.table.unknownCommand(args));
    return null;
  }

  #unknown(line: string): null {
    this.#session.transactions.failed();
    this.#session.refuse(line);
    return null;
  }

  /** As for an inline command, the frame must now be encoded from the arguments. */
  #rewritten(args: string[]): string[] {
    this.#parser.inline = true;
    return args;
  }

  /** Routes a call in the form that means the same wherever it runs. */
  #routePortably(command: RegisteredCommand, args: string[], isHere: boolean): void {
    const { context, portKind, router } = this.#session;
    const reading = portKind === 'replica' ? readingCall(command.info, args) : null;
    if (reading !== null) command = context.commands.find(reading[0] as string) ?? command;
    const evaluation = router?.withScript(command, reading ?? args) ?? reading;
    if (evaluation !== null) command = context.commands.find(evaluation[0] as string) ?? command;
    const portable = evaluation ?? command.data?.portableArgs?.(args) ?? null;
    this.#route(command, portable === null ? args : this.#rewritten(portable), isHere);
  }

  #route(command: RegisteredCommand, args: string[], isHere: boolean): void {
    const { publisher, transactions, router } = this.#session;
    if (command.publishes) {
      if (isHere && publisher.prefersLog) return transactions.runAlone(command, args);
      publisher.dispatched(isHere);
    }
    if (transactions.isOpen && command.session?.runsInTransaction !== true) {
      transactions.queue(command, args, this.#parser, isHere);
    } else if (isHere) this.#execute(command, args);
    else router?.send(command, args, this.#parser);
  }

  #execute(command: RegisteredCommand, args: string[]): void {
    if (command.data === null) this.#runSession(command, args);
    else this.#runData(command, args);
    // Counted after the call, as in Redis: INFO does not count itself, but CONFIG RESETSTAT does. A
    // command that may wait is counted when it has its reply.
    if (this.#session.isBlocked) return;
    command.calls++;
    this.#session.context.statistics.commandsProcessed++;
  }

  #runData(command: RegisteredCommand, args: string[]): void {
    const session = this.#session;
    const ticket = session.guest?.takeTicket() ?? null;
    if (session.context.sessions.monitors.isActive) session.show(command, args);
    if (session.context.coordinator.longScripts.running !== null) {
      const steering = steeringOf(command);
      if (steering !== null) {
        this.#runInOrder(steering, args);
        return;
      }
    }
    const logged = session.access.isFree ? null : loggedCallOf(session, command, args);
    if (ticket !== null) session.guest?.writeOnce(ticket, [logged?.args ?? args]);
    else if (logged !== null) this.#submit(logged, command.write);
    else if (command.mayBlock(args) && !this.#needsNoWait(command, args))
      this.#block(command, args);
    else if (command.write) this.#writeOrRead(command, args);
    else if (command.data !== null) this.#read(command.data, args);
  }

  #runSession(command: RegisteredCommand, args: string[]): void {
    const session = this.#session;
    const logged = loggedCallOf(session, command, args);
    if (logged !== null) {
      this.#submit(logged, true);
      // Later commands may depend on the result.
      session.waitForReplies();
    } else this.#runInOrder(command.session as SessionCommand, args);
    // Shown after the call: SELECT with the selected database, and EXEC after the commands that it
    // ran.
    if (session.context.sessions.monitors.isActive) session.show(command, args);
  }

  #runInOrder(command: SessionCommand, args: string[]): void {
    const session = this.#session;
    if (command.atOnce === true) {
      const { observer } = session.context;
      observer.begin(command, args, session.reply);
      command.run(session, args);
      observer.end(command, args, session.reply);
      return;
    }
    if (command.barrier === true && session.pending > 0) {
      session.gate.barrier = 'order';
      session.context.coordinator.local(session, () => {
        session.gate.barrier = null;
        executeSessionCommand(session, command, args);
      });
      return;
    }
    session.answer(() => executeSessionCommand(session, command, args));
  }

  /** A reader that is behind costs no log entry. */
  #needsNoWait({ data }: RegisteredCommand, args: readonly string[]): boolean {
    return data?.needsNoWait?.(this.#session.context.keyspace, args) === true;
  }

  /** Submits a command that may wait. */
  #block(command: RegisteredCommand, args: string[]): void {
    const session = this.#session;
    if (command.data === null) return;
    session.block(command, args);
    const frame = ownFrame(args, this.#parser);
    session.context.coordinator.blocking(session, command.data, args, session.db, frame);
  }

  #read(command: DataCommand, args: readonly string[]): void {
    const session = this.#session;
    const { coordinator, settings } = session.context;
    const maxAgeMs = settings.readonlyMaxAgeMs;
    if (!session.attributes.readOnly || maxAgeMs === 0)
      coordinator.read(session, command, args, session.db);
    else coordinator.readRecent(session, command, args, session.db, maxAgeMs);
  }

  #submit({ command, args, frame }: LoggedCall, isLogged: boolean): void {
    const session = this.#session;
    const { coordinator } = session.context;
    if (isLogged) coordinator.write(session, command, args, session.db, frame, 0, frame.length);
    else coordinator.read(session, command, args, session.db);
  }

  #writeOrRead(command: RegisteredCommand, args: string[]): void {
    const reading = command.data?.readingForm?.(args) ?? null;
    if (reading === null) this.#write(command, args);
    else this.#read(reading, args);
  }

  #write(command: RegisteredCommand, args: string[]): void {
    const session = this.#session;
    const parser = this.#parser;
    const coordinator = session.context.coordinator;
    if (command.data === null) return;
    if (parser.inline) {
      const frame = encodeCommand(args);
      coordinator.write(session, command.data, args, session.db, frame, 0, frame.length);
    } else {
      const { frame, frameStart, frameEnd } = parser;
      coordinator.write(session, command.data, args, session.db, frame, frameStart, frameEnd);
    }
  }
}

/**
 * Whether a "command" is a line of an HTTP request. A web page can make a browser send one whose
 * body contains commands, so the connection ends before them, as in redis-server.
 */
function isHttpLine(name: string): boolean {
  return /^(?:post|host:)$/i.test(name);
}
