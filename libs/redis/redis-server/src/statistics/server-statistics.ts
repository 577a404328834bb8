import { unshared } from '@kiwi/datatypes';
import type { ProcessView } from '../environment/process-view.ts';
import type { ServerSettings } from '../settings.ts';
import { fieldName } from '../shown-arguments.ts';
import type { CountedCommand } from './command-timing.ts';
import { LatencyMonitor } from './latency-monitor.ts';
import { Rates } from './rates.ts';
import { SlowLog } from './slow-log.ts';

/** Scripts can invent the first words of errors. Beyond these limits they count as `other`. */
const errorPrefixesMax = 128;
const errorPrefixLengthMax = 128;

/** The counters and records for INFO, SLOWLOG, LATENCY and metrics. */
export class ServerStatistics {
  /** Unix ms. */
  readonly startedMs: number;
  readonly slowLog: SlowLog;
  readonly latency: LatencyMonitor;
  readonly rates: Rates;
  connectionsReceived = 0;
  connectionsRejected = 0;
  evictedClients = 0;
  queryBufferDisconnections = 0;
  /** Those that may have missed a message. */
  subscribersDisconnected = 0;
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
  /** The threads beside the main one that serve clients. */
  ioThreads: Readonly<Record<'count' | 'missing', number>> = { count: 0, missing: 0 };
  /**
   * The command that is currently running for a client of this node. Error replies count as its
   * failures.
   */
  running: CountedCommand | null = null;
  /** The number of error replies by their first word. */
  readonly errors = new Map<string, number>();
  /** The estimated time of commands, by the slot of their first key. Null without shards. */
  slotMicroseconds: Float64Array | null = null;

  constructor(process: ProcessView, wallClock: () => number, settings: ServerSettings) {
    this.startedMs = wallClock();
    this.slowLog = new SlowLog(wallClock, settings);
    this.latency = new LatencyMonitor(wallClock);
    this.eventLoop = new EventLoopStatistics(process);
    this.rates = new Rates(this, wallClock);
  }

  /** @param suspended the command that failed, if none is running */
  countError(line: string, suspended: CountedCommand | null = null): void {
    const failed = this.running ?? suspended;
    if (failed !== null) failed.timing.failedCalls++;
    const space = line.search(/[ \r\n]/);
    const word = space < 0 ? line : line.slice(0, space);
    let prefix = word.length > errorPrefixLengthMax ? 'other' : fieldName(word);
    if (!this.errors.has(prefix)) {
      const hasRoom = this.errors.size < errorPrefixesMax;
      prefix = hasRoom ? unshared(prefix) : 'other';
    }
    this.errors.set(prefix, (this.errors.get(prefix) ?? 0) + 1);
  }

  /** Runs CONFIG RESETSTAT. */
  reset(): void {
    this.connectionsReceived = 0;
    this.connectionsRejected = 0;
    this.evictedClients = 0;
    this.queryBufferDisconnections = 0;
    this.subscribersDisconnected = 0;
    this.commandsProcessed = 0;
    this.bytesIn = 0;
    this.bytesOut = 0;
    this.protocolErrors = 0;
    this.authenticationFailures = 0;
    Object.assign(this.synchronizations, { full: 0, partial: 0, refused: 0 });
    Object.assign(this.accessDenials, { command: 0, key: 0, channel: 0, database: 0 });
    this.errors.clear();
    this.slotMicroseconds?.fill(0);
    this.eventLoop.reset();
  }
}

/** What the event loop of this process has done since the start, or since CONFIG RESETSTAT. */
class EventLoopStatistics {
  readonly #process: ProcessView;
  #before = { cycles: 0, busyMs: 0 };

  constructor(process: ProcessView) {
    this.#process = process;
  }

  /** How often the loop has turned. */
  get cycles(): number {
    return this.#process.eventLoop().cycles - this.#before.cycles;
  }

  /** How long it was busy, without the time in which it waited for something to happen. */
  get busyMicroseconds(): number {
    return Math.round((this.#process.eventLoop().busyMs - this.#before.busyMs) * 1000);
  }

  reset(): void {
    this.#before = this.#process.eventLoop();
  }
}
