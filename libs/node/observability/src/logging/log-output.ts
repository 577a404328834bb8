import { Writable } from 'node:stream';

/** The number of characters that a slow reader may leave unread before records are dropped. */
const pendingCharactersMax = 1024 * 1024;
export interface LogOutputOptions {
  readonly destination: NodeJS.WritableStream;
  /** Returns the line that reports how many records are missing. */
  readonly lossReport: (lostRecords: number) => string;
  /**
   * The interval after a loss at which the output is retried if nothing else is logged. Default:
   * 1,000.
   */
  readonly retryMs?: number;
}

/**
 * Writes lines to a destination that may fail or be slow: a full volume, a closed pipe, a reader
 * that has stopped. A line that cannot be written is dropped and counted. When the destination
 * works again, a report is written in place of the missing lines.
 */
export class LogOutput extends Writable {
  readonly #destination: NodeJS.WritableStream;
  readonly #lossReport: (lostRecords: number) => string;
  readonly #retryMs: number;
  #pendingCharacters = 0;
  #lostRecords = 0;
  #hasFailed = false;
  #retry: NodeJS.Timeout | null = null;

  constructor({ destination, lossReport, retryMs = 1_000 }: LogOutputOptions) {
    super({ decodeStrings: false });
    this.#destination = destination;
    this.#lossReport = lossReport;
    this.#retryMs = retryMs;
    // Node.js ends the process if a stream fails without an error listener. The callback of each
    // write reports the same error.
    if (!destination.listeners('error').includes(ignoreError)) destination.on('error', ignoreError);
  }

  /** Never waits for the destination, so this stream does not buffer. */
  override _write(line: string, _encoding: BufferEncoding, done: () => void): void {
    if (this.#isBlocked) this.#lose(1);
    else if (this.#lostRecords > 0) this.#report(line);
    else this.#send(line, 1);
    done();
  }

  override _final(done: () => void): void {
    if (this.#retry !== null) clearTimeout(this.#retry);
    if (this.#lostRecords > 0 && !this.#isBlocked) this.#report('');
    done();
  }

  /**
   * After a loss, half of the buffer has to be free again. Otherwise a slow reader would get mostly
   * reports.
   */
  get #isBlocked(): boolean {
    const max = this.#lostRecords === 0 ? pendingCharactersMax : pendingCharactersMax / 2;
    return this.#pendingCharacters > max;
  }

  /** Writes the report of the loss, then the line. */
  #report(line: string): void {
    const lost = this.#lostRecords;
    this.#lostRecords = 0;
    // The last line may have been written in part before the volume was full.
    const separator = this.#hasFailed ? '\n' : '';
    this.#send(`${separator}${this.#lossReport(lost)}\n${line}`, line === '' ? lost : lost + 1);
  }

  #send(text: string, records: number): void {
    this.#pendingCharacters += text.length;
    this.#destination.write(text, (error) => {
      this.#pendingCharacters -= text.length;
      this.#hasFailed = error instanceof Error;
      if (this.#hasFailed) this.#lose(records);
    });
  }

  #lose(records: number): void {
    this.#lostRecords += records;
    if (this.#retry !== null || this.writableEnded) return;
    this.#retry = setTimeout(() => {
      this.#retry = null;
      if (this.#lostRecords === 0) return;
      if (this.#isBlocked) this.#lose(0);
      else this.#report('');
    }, this.#retryMs);
    this.#retry.unref();
  }
}

function ignoreError(): void {
  // The callback of the write has counted the loss.
}
