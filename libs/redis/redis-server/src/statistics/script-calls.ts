import type { CommandInfo } from '@kiwi/commands';
import type { Coordinator } from '@kiwi/coordinator';
import type { Keyspace } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ScriptCallObserver } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';
import type { CountedCommand, CountedCommands } from './command-timing.ts';
import type { ScriptWatch, ScriptWatches } from './script-watch.ts';
import type { ServerStatistics } from './server-statistics.ts';
import { isSlow, maybeSlow } from './slowness.ts';

/** A call that ran without a reply and will run again. It counts once, when it replies. */
export interface SuspendedCall {
  readonly command: CountedCommand;
  readonly args: readonly string[];
  /** How long it has run so far. */
  readonly ms: number;
}

/** A client as SLOWLOG shows it. */
export interface Origin {
  readonly address: string;
  readonly name: string;
}

/** The client that sent a command, as the statistics need it. */
export interface Caller {
  readonly attributes: { readonly noTouch: boolean };
  /** A connection between shards may carry the calls of many clients. */
  originOf(args: readonly string[]): Origin;
}

/** The replies to a client of this node. It counts errors as they are written. */
export class CountedReply extends ReplyEncoder {
  readonly caller: Caller;
  suspendedCall: SuspendedCall | null = null;
  readonly #statistics: ServerStatistics;

  constructor(caller: Caller, statistics: ServerStatistics) {
    super();
    this.caller = caller;
    this.#statistics = statistics;
  }

  override error(line: string): void {
    this.#statistics.countError(line, this.suspendedCall?.command ?? null);
    super.error(line);
  }
}

export interface ScriptCallsOptions {
  readonly coordinator: Pick<Coordinator, 'running'>;
  readonly commands: CountedCommands;
  readonly settings: Pick<ServerSettings, 'latencyTracking' | 'slowLogSlowerThanUs'>;
  readonly statistics: ServerStatistics;
  readonly lookups: Keyspace['lookups'];
  readonly watches: ScriptWatches | null;
  /** It hears of the calls that concern whole databases. */
  readonly audit?: (name: string, args: readonly string[]) => void;
  /** Returns monotonic ms, with fractions. */
  readonly now: () => number;
}

/**
 * Counts and times the commands that scripts of this node's clients call, and tracks the keys that
 * they read, as if the clients had sent these commands themselves.
 */
export class ScriptCalls implements ScriptCallObserver {
  readonly #options: ScriptCallsOptions;
  #command: CountedCommand | null = null;
  /** NaN when the running call is not timed. */
  #startedMs = NaN;
  /** Whether the script's client has not sent CLIENT NO-TOUCH, which TOUCH overrides. */
  #touches = true;
  #watch: ScriptWatch | null = null;

  constructor(options: ScriptCallsOptions) {
    this.#options = options;
  }

  scriptBegins(name: string, keys: readonly string[], db: number): void {
    const { coordinator, watches } = this.#options;
    this.#watch = coordinator.running && watches && watches.watchOfScript(name, keys, db);
  }

  begin(info: CommandInfo, args: readonly string[]): boolean {
    const { coordinator, commands, settings, statistics, lookups, now } = this.#options;
    const command = coordinator.running === null ? null : commands.of(info);
    this.#command = command;
    if (command === null) return false;
    this.#watch?.(info, args);
    if (info.wholeDatabases !== undefined) this.#options.audit?.(info.name, args);
    this.#touches = lookups.touches;
    lookups.touches ||= info.name === 'touch';
    command.calls++;
    statistics.commandsProcessed++;
    const isTimed =
      command.timing.begin() || maybeSlow(command, args, settings.slowLogSlowerThanUs);
    this.#startedMs = isTimed ? now() : NaN;
    return true;
  }

  rejected(info: CommandInfo): void {
    const { coordinator, commands } = this.#options;
    const command = coordinator.running === null ? null : commands.of(info);
    if (command !== null) command.rejectedCalls++;
  }

  end(_info: CommandInfo, args: readonly string[], isFailed: boolean): void {
    const { coordinator, settings, statistics, lookups, now } = this.#options;
    const command = this.#command;
    if (command === null) return;
    lookups.touches = this.#touches;
    if (this.#startedMs >= 0) {
      const ms = now() - this.#startedMs;
      command.timing.record(ms * 1000, settings.latencyTracking);
      if (isSlow(command, ms, settings.slowLogSlowerThanUs)) {
        command.timing.recordSlow(ms);
        // As in Redis, only the entry of the script names the client.
        statistics.slowLog.add(args, Math.round(ms * 1000), '', '');
      }
    }
    if (isFailed) command.timing.failedCalls++;
    else if (command.data !== null) coordinator.running?.tracking?.remember(command.data, args);
  }
}
