import type { DataCommand } from '@kiwi/commands';
import type { Step } from '@kiwi/coordinator';
import { stringBytes } from '@kiwi/datatypes';
import { publishFrame } from '@kiwi/state-machine';
import type { Publication } from '@kiwi/state-machine';
import type { Once } from '../once/once-arguments.ts';
import type { RegisteredCommand } from './command-registry.ts';
import type { LoggedCall } from './logged-call.ts';

/** The maximum size of the commands in one transaction, limited by the size of a log entry. */
const queuedBytesMax = 512 * 1024 * 1024;
const queuedCommandsMax = 2 ** 20;

/** A command between MULTI and EXEC. */
export interface QueuedCommand {
  readonly command: RegisteredCommand;
  readonly args: readonly string[];
  /** The RESP frame of a data command. */
  readonly frame: Buffer;
  /** The token of a single command that waits for its shard. */
  readonly once?: Once | null;
}

/** Runs the queued commands of a connection. */
export interface QueuedCommandRunner {
  /**
   * Returns a function that writes an error instead of the reply if the command may no longer run,
   * else null.
   */
  refuse(queued: QueuedCommand, db: number): (() => void) | null;
  /** Returns the form in which the command enters the log; see `loggedCallOf`. */
  logged(queued: QueuedCommand): LoggedCall | null;
  /** Returns the form of a command that lists keys; see `ownListing`. */
  listing(command: DataCommand): DataCommand;
  /** Whether it is logged although it only reads; see `isTimedScript`. */
  isTimed(queued: QueuedCommand): boolean;
  /** Returns the step of a connection command that has its own; see `stepInMulti`. */
  own(queued: QueuedCommand, db: number): Step | undefined;
  /** Runs a connection command. */
  run(queued: QueuedCommand): void;
}

/** The commands that a connection has queued since MULTI. */
export class TransactionQueue {
  readonly commands: QueuedCommand[] = [];
  /** Whether a command was rejected when it arrived. Then EXEC rejects the transaction. */
  failed = false;
  /** The error line of the first such command. */
  rejection: string | null = null;
  /** The token, if the first command is ONCE. */
  once: Once | null = null;
  /** The conditions of EXEC. They are among the commands, but are no step and have no reply. */
  guard: QueuedCommand | null = null;
  readonly #bytesMax: number;
  #bytes = 0;
  #memoryBytes = 0;
  /** The database of the last valid SELECT, or null without one. */
  #selected: number | null = null;

  /** @param bytesMax limit for all commands, if lower than the general one */
  constructor(bytesMax: number) {
    this.#bytesMax = Math.min(bytesMax, queuedBytesMax);
  }

  get length(): number {
    return this.commands.length;
  }

  /** Size of all commands in bytes, for CLIENT LIST. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Estimated memory of all commands on the heap. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** Whether there is room for another command. */
  hasRoom(queued: QueuedCommand): boolean {
    const bytes = this.#bytes + bytesOf(queued);
    return bytes <= this.#bytesMax && this.commands.length < queuedCommandsMax;
  }

  add(queued: QueuedCommand): void {
    this.commands.push(queued);
    if (queued.command.info.name === 'select') {
      this.#selected = selectedDatabase(queued.args[1]) ?? this.#selected;
    }
    this.#bytes += bytesOf(queued);
    this.#memoryBytes += queuedHeapBytes(queued);
  }

  /** An EXEC that has had to wait comes again, and replaces its guard. */
  guardWith(guard: QueuedCommand): void {
    this.commands.splice(this.once === null ? 0 : 1, this.guard === null ? 0 : 1, guard);
    this.guard = guard;
  }

  /** The commands that the client has queued. */
  get sent(): readonly QueuedCommand[] {
    return this.guard === null ? this.commands : this.commands.filter((one) => one !== this.guard);
  }

  /** Whether it contains a command with `barrier`. */
  get hasBarrier(): boolean {
    return this.commands.some(({ command }) => command.session?.barrier === true);
  }

  /** The selected database after the transaction, if `db` is selected before it. */
  databaseAfter(db: number): number {
    return this.#selected ?? db;
  }

  /**
   * The steps of the transaction, each with its database. SELECT applies to the steps after it.
   */
  steps(db: number, { refuse, logged, listing, isTimed, own, run }: QueuedCommandRunner): Step[] {
    let current = db;
    return this.sent.map((queued) => {
      const { command, args, frame } = queued;
      const refusal = refuse(queued, current);
      if (refusal !== null) return { action: refusal };
      const call = logged(queued);
      const isLogged = command.write || command.data === null || isTimed(queued);
      if (call !== null) return { ...call, db: current, isLogged };
      if (command.data !== null) {
        const data = command.listsKeys ? listing(command.data) : command.data;
        return { command: data, args, db: current, isLogged, frame };
      }
      if (command.info.name === 'select') current = selectedDatabase(args[1]) ?? current;
      const action = () => run(queued);
      const publication = publicationOf(queued);
      if (publication === null) return own(queued, current) ?? { action };
      return publishFrame.of(publication, current, action);
    });
  }
}

/** Memory of a queued command on the heap: its arguments and the objects around them. */
export function queuedHeapBytes({ args }: QueuedCommand): number {
  return args.reduce((sum, arg) => sum + 8 + stringBytes(arg.length), 256);
}

/** The size of its frame or, if it has none, of its arguments. */
function bytesOf({ frame, args }: QueuedCommand): number {
  return frame.length > 0 ? frame.length : args.reduce((sum, arg) => sum + arg.length, 0);
}

/** The message of PUBLISH or SPUBLISH. Null for other commands. */
function publicationOf({ command, args }: QueuedCommand): Publication | null {
  if (!command.publishes) return null;
  const isSharded = command.info.name === 'spublish';
  return { isSharded, channel: args[1] ?? '', message: args[2] ?? '' };
}

/** The database that SELECT chooses. Null for an invalid argument. */
export function selectedDatabase(text: string | undefined): number | null {
  return text !== undefined && /^(?:\d|1[0-5])$/.test(text) ? Number(text) : null;
}
