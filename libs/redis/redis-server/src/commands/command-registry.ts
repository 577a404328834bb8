import { CommandTable } from '@kiwi/commands';
import type { CommandInfo, DataCommand } from '@kiwi/commands';
import { calledAsUser } from '@kiwi/state-machine';
import { CommandTiming } from '../statistics/command-timing.ts';
import type { SessionCommand } from './session-command.ts';

/** A command with its statistics. */
export class RegisteredCommand {
  readonly info: CommandInfo;
  /** It is null for session commands. */
  readonly data: DataCommand | null;
  readonly session: SessionCommand | null;
  /** Whether it must be logged. */
  readonly write: boolean;
  /** Whether it is allowed before AUTH. */
  readonly noAuth: boolean;
  /** Whether it is allowed while the data is being loaded. */
  readonly whileLoading: boolean;
  /** Whether it is allowed while a script runs for long. */
  readonly whileBusy: boolean;
  /** Whether it may wait instead of replying. */
  readonly blocking: boolean;
  /** Whether it is PUBLISH or SPUBLISH. */
  readonly publishes: boolean;
  /** Whether it is refused between MULTI and EXEC. */
  readonly noMulti: boolean;
  /** Whether it may use memory, so that it is rejected when no memory is left. */
  readonly denyOom: boolean;
  readonly subcommands: ReadonlyMap<string, RegisteredCommand> | null;
  /** Whether most of its calls are short, so that only some of them are timed. */
  readonly isQuick: boolean;
  readonly timing = new CommandTiming();
  calls = 0;
  /** Calls rejected before they ran: wrong arity, no authentication, or still loading. */
  rejectedCalls = 0;

  constructor(info: DataCommand | SessionCommand) {
    this.info = info;
    this.data = 'handler' in info ? info : null;
    this.session = 'run' in info ? info : null;
    this.write = info.flags.includes('write') || this.data?.isLogged === true;
    this.noAuth = info.flags.includes('no_auth');
    this.whileLoading = info.flags.includes('loading');
    this.whileBusy = info.flags.includes('allow_busy');
    this.blocking = info.flags.includes('blocking');
    this.publishes = info.name === 'publish' || info.name === 'spublish';
    this.isQuick = info.complexity.startsWith('O(1)');
    this.noMulti = info.flags.includes('no_multi');
    this.denyOom = info.flags.includes('denyoom');
    const subcommands = this.session?.subcommands ?? this.data?.subcommands;
    this.subcommands =
      subcommands === undefined
        ? null
        : new Map(
            subcommands.map((sub) => [
              sub.name.slice(sub.name.indexOf('|') + 1),
              new RegisteredCommand(sub),
            ]),
          );
  }

  /** Whether this call may wait. XREAD, for one, waits only with BLOCK. */
  mayBlock(args: readonly string[]): boolean {
    return this.blocking && this.data?.mayBlock?.(args) !== false;
  }
}

/** All commands of the server by name. Names are case-insensitive. */
export class CommandRegistry {
  readonly table: CommandTable;
  readonly #byName = new Map<string, RegisteredCommand>();
  readonly #all: RegisteredCommand[] = [];
  readonly #byInfo = new Map<CommandInfo, RegisteredCommand>();

  constructor(data: readonly DataCommand[], session: readonly SessionCommand[]) {
    this.table = new CommandTable([...data, ...session]);
    for (const info of [...data, ...session]) {
      const command = new RegisteredCommand(info);
      this.#all.push(command);
      for (const one of [command, ...(command.subcommands?.values() ?? [])]) {
        this.#byInfo.set(one.info, one);
      }
      this.#byName.set(info.name, command);
      this.#byName.set(info.name.toUpperCase(), command);
    }
  }

  get all(): readonly RegisteredCommand[] {
    return this.#all;
  }

  /** The statistics of a command or subcommand. Null if it is not registered. */
  of(info: CommandInfo): RegisteredCommand | null {
    return this.#byInfo.get(info) ?? null;
  }

  /** The client's command behind a call that was logged in another form. */
  ofLogged(args: readonly string[]): RegisteredCommand | null {
    const info = this.table.resolve(calledAsUser(args));
    return info === undefined ? null : this.of(info);
  }

  find(name: string): RegisteredCommand | undefined {
    return this.#byName.get(name) ?? this.#byName.get(name.toLowerCase());
  }

  /** Resets the counters of all commands. */
  resetStatistics(): void {
    for (const command of this.#all) {
      for (const counted of [command, ...(command.subcommands?.values() ?? [])]) {
        counted.calls = 0;
        counted.rejectedCalls = 0;
        counted.timing.reset();
      }
    }
  }
}
