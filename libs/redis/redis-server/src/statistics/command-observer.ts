import { firstKeyOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { calledAsUser, tokenFrame } from '@kiwi/state-machine';
import type { ExecutionObserver, RewindableReply } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';
import type { CountedCommand, CountedCommands } from './command-timing.ts';
import { CountedReply } from './script-calls.ts';
import type { ServerStatistics } from './server-statistics.ts';
import { isSlow, maybeSlow, maybeSlowReplicated } from './slowness.ts';

export interface CommandObserverOptions {
  readonly commands: CountedCommands;
  readonly settings: ServerSettings;
  readonly statistics: ServerStatistics;
  readonly lookups: Keyspace['lookups'];
  /** Returns monotonic ms, with fractions. */
  readonly now: () => number;
}

/** SLOWLOG shows this in place of the name of a client that this node does not know. */
const otherClientName = '(replicated)';

/**
 * Times the commands of this node's clients, and counts failures. The writes of other nodes'
 * clients count only if they are slow, because they block this node too.
 */
export class CommandObserver implements ExecutionObserver {
  private readonly options: CommandObserverOptions;
  /** NaN while the running call is not timed. */
  private startedMs = NaN;
  /** The running write of another node's client, if it is timed. */
  private replicated: CountedCommand | null = null;
  /** Such a write that has paused, and how long it has run so far. */
  private pausedWrite: { readonly args: readonly string[]; readonly ms: number } | null = null;

  constructor(options: CommandObserverOptions) {
    this.options = options;
  }

  begin(command: CommandInfo, args: readonly string[], reply: RewindableReply): void {
    const { commands, statistics, settings, now, lookups } = this.options;
    // The calls under a token come here themselves.
    if (args[0] === tokenFrame) return void (statistics.running = null);
    const registered = commands.of(command) ?? commands.ofLogged(args);
    statistics.running = registered;
    if (registered === null) return;
    const counted = countedOf(reply);
    if (counted?.caller.attributes.noTouch === true) lookups.touches = command.name === 'touch';
    const suspended = counted?.suspendedCall ?? null;
    const isTimed =
      registered.timing.begin() ||
      suspended !== null ||
      maybeSlow(registered, args, settings.slowLogSlowerThanUs);
    this.startedMs = isTimed ? now() : NaN;
    if (counted === null || suspended === null) return;
    counted.suspendedCall = null;
    if (suspended.command === registered) this.startedMs -= suspended.ms;
  }

  end(_command: CommandInfo, args: readonly string[], reply: RewindableReply): void {
    const command = this.stopped();
    // The call is not timed: NaN fails the comparison.
    if (command === null || !(this.startedMs >= 0)) return;
    this.record(command, args, this.options.now() - this.startedMs, countedOf(reply));
  }

  suspend(args: readonly string[], reply: RewindableReply): void {
    const command = this.stopped();
    const counted = countedOf(reply);
    if (command === null || counted === null) return;
    command.timing.withdraw();
    const ms = this.startedMs >= 0 ? this.options.now() - this.startedMs : 0;
    counted.suspendedCall = { command, args, ms };
  }

  failed(line: string): void {
    this.options.statistics.countError(line);
  }

  beginReplicated(command: CommandInfo, args: readonly string[]): void {
    const { commands, settings, now } = this.options;
    // The calls under a token come here themselves.
    if (args[0] === tokenFrame) return;
    const registered = commands.of(command) ?? commands.ofLogged(args);
    if (registered === null) return;
    if (!maybeSlowReplicated(registered, args, settings.slowLogSlowerThanUs)) return;
    this.replicated = registered;
    this.startedMs = now();
  }

  endReplicated(args: readonly string[], isPaused: boolean): void {
    if (this.replicated !== null) this.recordReplicated(this.replicated, args, isPaused);
  }

  /** A command that could wait has its reply, whatever ended the wait. */
  unblocked(command: CountedCommand, counted: CountedReply): void {
    command.calls++;
    this.options.statistics.commandsProcessed++;
    const { suspendedCall } = counted;
    if (suspendedCall === null) return;
    // It has not run again: its time was up, or another client ended the wait.
    counted.suspendedCall = null;
    command.timing.begin();
    this.record(command, suspendedCall.args, suspendedCall.ms, counted);
  }

  private stopped(): CountedCommand | null {
    const { statistics, lookups } = this.options;
    const command = statistics.running;
    statistics.running = null;
    lookups.touches = true;
    return command;
  }

  private recordReplicated(
    command: CountedCommand,
    args: readonly string[],
    isPaused: boolean,
  ): void {
    const { settings, statistics, now } = this.options;
    const earlierMs = this.pausedWrite?.args === args ? this.pausedWrite.ms : 0;
    const ms = earlierMs + now() - this.startedMs;
    this.replicated = null;
    this.pausedWrite = isPaused ? { args, ms } : null;
    if (isPaused) return;
    this.noteLatency(command, ms);
    if (isSlow(command, ms, settings.slowLogSlowerThanUs))
      statistics.slowLog.add(calledAsUser(args), Math.round(ms * 1000), '', otherClientName);
  }

  private noteLatency({ info }: CountedCommand, ms: number): void {
    const { settings, statistics } = this.options;
    const thresholdMs = settings.latencyMonitorThresholdMs;
    if (thresholdMs > 0 && ms >= thresholdMs)
      statistics.latency.note(info.flags.includes('fast') ? 'fast-command' : 'command', ms);
  }

  private record(
    command: CountedCommand,
    args: readonly string[],
    ms: number,
    counted: CountedReply | null,
  ): void {
    const { settings } = this.options;
    const { slowLog, slotMicroseconds } = this.options.statistics;
    const { slowLogSlowerThanUs, latencyTracking } = settings;
    const calls = command.timing.record(ms * 1000, latencyTracking);
    const key = slotMicroseconds && firstKeyOf(command.info, calledAsUser(args));
    if (slotMicroseconds !== null && typeof key === 'string') {
      (slotMicroseconds[keySlot(key)] as number) += ms * 1000 * calls;
    }
    this.noteLatency(command, ms);
    if (counted === null || !isSlow(command, ms, slowLogSlowerThanUs)) return;
    command.timing.recordSlow(ms);
    const { address, name } = counted.caller.originOf(args);
    slowLog.add(calledAsUser(args), Math.round(ms * 1000), address, name);
  }
}

function countedOf(reply: RewindableReply): CountedReply | null {
  return reply instanceof CountedReply ? reply : null;
}
