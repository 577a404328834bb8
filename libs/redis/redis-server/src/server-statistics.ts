import { unshared } from '@kiwi/datatypes';
import type { RegisteredCommand } from './commands/command-registry.ts';
import type { ProcessView } from './environment/process-view.ts';
import { EventLoopStatistics } from './statistics/event-loop.ts';

/** Scripts can invent the first words of errors. Beyond these limits they count as `other`. */
const errorPrefixesMax = 128;
const errorPrefixLengthMax = 128;

/** Plain counters for INFO and metrics. */
export class ServerStatistics {
  connectionsReceived = 0;
  connectionsRejected = 0;
  commandsProcessed = 0;
  bytesIn = 0;
  bytesOut = 0;
  protocolErrors = 0;
  /**
   * Requests of Redis replicas: those that got all data, those that continued, and those that could
   * not continue.
   */
  readonly synchronizations = { full: 0, partial: 0, refused: 0 };
  authenticationFailures = 0;
  /** The number of denied commands, by the kind of missing permission. */
  readonly accessDenials = { command: 0, key: 0, channel: 0, database: 0 };
  readonly eventLoop: EventLoopStatistics;
  /**
   * The command that is currently running for a client of this node. Error replies count as its
   * failures.
   */
  running: RegisteredCommand | null = null;
  /** The number of error replies by their first word. */
  readonly errors = new Map<string, number>();

  constructor(process: ProcessView) {
    this.eventLoop = new EventLoopStatistics(process);
  }

  /** @param suspended the command that failed, if none is running */
  countError(line: string, suspended: RegisteredCommand | null = null): void {
    const failed = this.running ?? suspended;
    if (failed !== null) failed.timing.failedCalls++;
    const space = line.indexOf(' ');
    let prefix = space < 0 ? line : line.slice(0, space);
    if (!this.errors.has(prefix)) {
      const hasRoom = this.errors.size < errorPrefixesMax && prefix.length <= errorPrefixLengthMax;
      prefix = hasRoom ? unshared(prefix) : 'other';
    }
    this.errors.set(prefix, (this.errors.get(prefix) ?? 0) + 1);
  }

  /** Runs CONFIG RESETSTAT. */
  reset(): void {
    this.connectionsReceived = 0;
    this.connectionsRejected = 0;
    this.commandsProcessed = 0;
    this.bytesIn = 0;
    this.bytesOut = 0;
    this.protocolErrors = 0;
    this.authenticationFailures = 0;
    Object.assign(this.synchronizations, { full: 0, partial: 0, refused: 0 });
    Object.assign(this.accessDenials, { command: 0, key: 0, channel: 0, database: 0 });
    this.errors.clear();
    this.eventLoop.reset();
  }
}
