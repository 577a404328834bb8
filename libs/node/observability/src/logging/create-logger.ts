import type { LogFields, Logger } from '@kiwi/kernel';
import winston from 'winston';
import { renderJson, renderText } from './formats.ts';
import { LogOutput } from './log-output.ts';
import { logLevels } from './log-record.ts';
import type { LogLevel, LogRecord } from './log-record.ts';

export interface LoggerOptions {
  /** Records below this level are dropped. Records of an audit log are always written. */
  readonly level: LogLevel;
  /** `text` for people at a terminal, `json` for machines: one object per line. */
  readonly format: 'text' | 'json';
  /**
   * Receives the lines. Default: standard output. Lines are coloured on a terminal, unless NO_COLOR
   * or FORCE_COLOR say otherwise. If the destination fails or is too slow, records are dropped.
   * `log_records_lost` reports their number once it works again.
   */
  readonly destination?: NodeJS.WritableStream;
  /** Returns Unix time in milliseconds. Default: the system's clock. */
  readonly now?: () => number;
}

/** The logger of a process: what libraries see, plus functions for its owner. */
export interface RootLogger extends Logger {
  /** Can be changed at any time, also for child loggers. */
  level: LogLevel;
  /** Can be changed at any time. */
  format: LoggerOptions['format'];
  /** Resolves when all records have been handed to the destination. Later records are dropped. */
  close(): Promise<void>;
}

/**
 * Creates the logger of a process, based on winston.
 *
 * @example
 * const logger = createLogger({ level: 'info', format: 'text' });
 * logger.child({ component: 'raft' }).info('leader elected', { term: 3, leader: '2' });
 * // 12:00:01.234 INFO raft leader elected term=3 leader=2
 */
export function createLogger(options: LoggerOptions): RootLogger {
  const destination = options.destination ?? process.stdout;
  const now = options.now ?? Date.now;
  const gate = new Gate(options);
  const colour = wantsColour(destination);
  const render = (record: LogRecord): string =>
    gate.format === 'json' ? renderJson(record) : renderText(record, colour);
  const output = new LogOutput({
    destination,
    lossReport: (records) =>
      render({ level: 'warn', event: 'log_records_lost', fields: { records }, timeMs: now() }),
  });
  const sink = winston.createLogger({
    levels: { error: 0, warn: 1, info: 2, debug: 3 },
    // The threshold is checked before a record is built (see WinstonLogger), so everything passes
    // here.
    level: 'debug',
    format: winston.format.printf((info) => render(info['record'] as LogRecord)),
    transports: [new winston.transports.Stream({ stream: output, eol: '\n' })],
  });
  return new WinstonRootLogger(sink, gate, now, output);
}

/** Shared by a logger and its children. */
class Gate {
  level: LogLevel;
  format: LoggerOptions['format'];
  closed = false;

  constructor({ level, format }: Pick<LoggerOptions, 'level' | 'format'>) {
    this.level = level;
    this.format = format;
  }

  admits(level: LogLevel): boolean {
    return logLevels.indexOf(level) >= logLevels.indexOf(this.level);
  }
}

class WinstonLogger implements Logger {
  protected readonly sink: winston.Logger;
  protected readonly gate: Gate;
  readonly #now: () => number;
  readonly #fields: LogFields;

  constructor(sink: winston.Logger, gate: Gate, now: () => number, fields: LogFields = {}) {
    this.sink = sink;
    this.gate = gate;
    this.#now = now;
    this.#fields = fields;
  }

  debug(event: string, fields?: LogFields): void {
    this.#log('debug', event, fields);
  }

  info(event: string, fields?: LogFields): void {
    this.#log('info', event, fields);
  }

  warn(event: string, fields?: LogFields): void {
    this.#log('warn', event, fields);
  }

  error(event: string, fields?: LogFields): void {
    this.#log('error', event, fields);
  }

  child(fields: LogFields): Logger {
    const all = { ...this.#fields, ...fields };
    return new WinstonLogger(this.sink, this.gate, this.#now, all);
  }

  #log(level: LogLevel, event: string, fields: LogFields | undefined): void {
    if (!this.gate.admits(level) && this.#fields['audit'] !== true) return;
    // After its end, winston would respond to a record with an error event.
    if (this.gate.closed) return;
    const record: LogRecord = {
      level,
      event,
      fields: fields === undefined ? this.#fields : { ...this.#fields, ...fields },
      timeMs: this.#now(),
    };
    this.sink.log({ level, message: event, record });
  }
}

class WinstonRootLogger extends WinstonLogger implements RootLogger {
  readonly #output: LogOutput;
  #closing: Promise<void> | null = null;

  constructor(sink: winston.Logger, gate: Gate, now: () => number, output: LogOutput) {
    super(sink, gate, now);
    this.#output = output;
  }

  get level(): LogLevel {
    return this.gate.level;
  }

  set level(level: LogLevel) {
    this.gate.level = level;
  }

  get format(): LoggerOptions['format'] {
    return this.gate.format;
  }

  set format(format: LoggerOptions['format']) {
    this.gate.format = format;
  }

  close(): Promise<void> {
    if (this.#closing !== null) return this.#closing;
    this.gate.closed = true;
    this.#closing = new Promise((resolve) => {
      this.sink.once('finish', () => this.#output.end(() => resolve()));
      this.sink.end();
    });
    return this.#closing;
  }
}

/** The conventions of https://no-color.org and https://force-color.org. */
function wantsColour(stream: NodeJS.WritableStream): boolean {
  if (process.env['NO_COLOR']) return false;
  if (process.env['FORCE_COLOR']) return process.env['FORCE_COLOR'] !== '0';
  return 'isTTY' in stream && stream.isTTY === true;
}
