import { CommandTable } from '@kiwi/commands';
import type { CommandInfo, DataCommand } from '@kiwi/commands';
import { calledAsUser } from '@kiwi/state-machine';
import { CountedCommand } from '../statistics/command-timing.ts';
import type { CountedCommands } from '../statistics/command-timing.ts';
import { isAudited } from './audited-calls.ts';
import type { CallWatch } from './call-watches.ts';
import type { SessionCommand } from './session-command.ts';

/** A command, with what the dispatcher asks about each of its calls. */
export class RegisteredCommand extends CountedCommand {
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
  /** Whether it is ONCE, which stands before other commands. */
  readonly isOnce: boolean;
  readonly isEval: boolean;
  /** Whether running it twice can differ from running it once; see `Pipeline`. */
  readonly mayWrite: boolean;
  readonly isExec: boolean;
  /** Whether it is a subcommand of HIMPORT. */
  readonly usesFieldsets: boolean;
  readonly isFastRead: boolean;
  /** Whether it needs `ownListing`. */
  readonly listsKeys: boolean;
  /** Whether it uses the keys that it names, and neither waits nor keeps state in a session. */
  readonly needsOnlyKeys: boolean;
  /** Whether its first argument is its only key, which cannot be a feed. */
  readonly hasOnlyFirstKey: boolean;
  readonly isAudited: boolean;
  /** Whether it shows or changes something without a stamp; see `UserCheck`. */
  readonly needsUserCheck: boolean;
  readonly isTime: boolean;
  readonly isScripting: boolean;
  /** Whether it is OBJECT IDLETIME. */
  readonly needsAllReads: boolean;
  /** Whether it may be refused between MULTI and EXEC. */
  readonly noMulti: boolean;
  /** Whether it may use memory, so that it is rejected when no memory is left. */
  readonly denyOom: boolean;
  // These copies are quicker to reach, because definitions differ in shape; see `DataCommand`.
  readonly name: string;
  readonly arity: number;
  readonly logFeature: DataCommand['logFeature'];
  readonly portableArgs: DataCommand['portableArgs'];
  readonly readingForm: DataCommand['readingForm'];
  readonly demandOf: DataCommand['demandOf'];
  readonly checkOnArrival: DataCommand['checkOnArrival'];
  readonly subcommands: ReadonlyMap<string, RegisteredCommand> | null;
  /** It is null for most commands; see `CallWatches`. */
  watch: CallWatch | null = null;

  constructor(info: DataCommand | SessionCommand) {
    super(info);
    this.session = 'run' in info ? info : null;
    this.write = info.flags.includes('write') || this.data?.isLogged === true;
    this.noAuth = info.flags.includes('no_auth');
    this.whileLoading = info.flags.includes('loading');
    this.whileBusy = info.flags.includes('allow_busy');
    this.blocking = info.flags.includes('blocking');
    this.publishes = info.name === 'publish' || info.name === 'spublish';
    this.mayWrite = this.data === null ? this.publishes : this.write;
    this.isOnce = info.name === 'once';
    this.isEval = info.name === 'eval';
    this.isExec = info.name === 'exec';
    this.isTime = info.name === 'time';
    this.isScripting = info.group === 'scripting';
    this.usesFieldsets = info.name.startsWith('himport|');
    this.isFastRead = info.flags.includes('fast') && info.flags.includes('readonly');
    this.listsKeys = this.data?.listsKeys === true;
    this.isAudited = isAudited(info.name);
    this.needsUserCheck = this.session !== null && needsUserCheck(this.session);
    this.needsAllReads = info.name === 'object|idletime';
    const hasState = this.blocking || this.usesFieldsets || this.isScripting;
    this.needsOnlyKeys =
      this.data !== null && info.keys.length > 0 && !hasState && !this.needsAllReads;
    const [key, otherKey] = info.keys;
    const isFirst = key?.type === 'range' && key.first === 1 && key.last === 1;
    this.hasOnlyFirstKey = isFirst && otherKey === undefined && info.group !== 'stream';
    this.noMulti = info.flags.includes('no_multi') || this.session?.refusalInMulti !== undefined;
    this.denyOom = info.flags.includes('denyoom');
    this.name = info.name;
    this.arity = info.arity;
    this.logFeature = this.data?.logFeature;
    this.portableArgs = this.data?.portableArgs;
    this.readingForm = this.data?.readingForm;
    this.demandOf = this.data?.demandOf;
    this.checkOnArrival = this.data?.checkOnArrival;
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

/** Replicas send REPLCONF every second, and REPLICAOF takes its stamp into the log. */
const uncheckedAdministration = new Set(['replconf', 'replicaof', 'slaveof']);

function needsUserCheck({ name, group, flags, usesData }: SessionCommand): boolean {
  if (flags.includes('admin')) return !uncheckedAdministration.has(name);
  return group === 'pubsub' || usesData === true || name === 'auth' || name === 'hello';
}

/** All commands of the server by name. Names are case-insensitive. */
export class CommandRegistry implements CountedCommands {
  readonly table: CommandTable;
  /** All commands, each followed by its subcommands, which have their own statistics. */
  readonly counted: readonly RegisteredCommand[];
  private readonly byName = new Map<string, RegisteredCommand>();
  private readonly commands: RegisteredCommand[] = [];
  private readonly byInfo = new Map<CommandInfo, RegisteredCommand>();
  // A pipeline often repeats one command, and a comparison costs far less than a lookup.
  private lastName = '';
  private lastNamed: RegisteredCommand | undefined;
  private lastDescribed: RegisteredCommand | null = null;

  constructor(data: readonly DataCommand[], session: readonly SessionCommand[]) {
    this.table = new CommandTable([...data, ...session]);
    for (const info of [...data, ...session]) {
      const command = new RegisteredCommand(info);
      this.commands.push(command);
      for (const one of [command, ...(command.subcommands?.values() ?? [])]) {
        this.byInfo.set(one.info, one);
      }
      this.byName.set(info.name, command);
      this.byName.set(info.name.toUpperCase(), command);
    }
    this.counted = this.commands.flatMap((one) => [one, ...(one.subcommands?.values() ?? [])]);
  }

  get all(): readonly RegisteredCommand[] {
    return this.commands;
  }

  of(info: CommandInfo): RegisteredCommand | null {
    if (this.lastDescribed?.info !== info) this.lastDescribed = this.byInfo.get(info) ?? null;
    return this.lastDescribed;
  }

  ofLogged(args: readonly string[]): RegisteredCommand | null {
    const info = this.table.resolve(calledAsUser(args));
    return info === undefined ? null : this.of(info);
  }

  find(name: string): RegisteredCommand | undefined {
    if (name === this.lastName) return this.lastNamed;
    const command = this.byName.get(name) ?? this.byName.get(name.toLowerCase());
    // An unknown name may be long, and must not stay in memory.
    if (command === undefined) return undefined;
    this.lastName = name;
    return (this.lastNamed = command);
  }

  /** Resets the counters of all commands. */
  resetStatistics(): void {
    for (const counted of this.counted) {
      counted.calls = 0;
      counted.rejectedCalls = 0;
      counted.timing.reset();
    }
  }
}
