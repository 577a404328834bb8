import { Writable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createLogger } from './create-logger.ts';
import type { RootLogger } from './create-logger.ts';
import { LogOutput } from './log-output.ts';

/**
 * Standard output whose volume can be full, or whose reader can stop. Like that of Node.js, it
 * continues after an error.
 */
class FakeOutput extends Writable {
  text = '';
  isFull = false;
  #isReading = true;
  #waiting: () => void = () => undefined;

  constructor() {
    super({ decodeStrings: false });
  }

  set isReading(isReading: boolean) {
    this.#isReading = isReading;
    if (isReading) this.#waiting();
  }

  override _write(text: string, _encoding: string, done: (error?: Error) => void): void {
    const take = (): void => {
      if (this.isFull) return done(new Error('ENOSPC: no space left on device, write'));
      this.text += text;
      done();
    };
    if (this.#isReading) take();
    else this.#waiting = take;
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    done(error);
    (this as unknown as { _undestroy: () => void })._undestroy();
  }

  get events(): unknown[] {
    const lines = this.text.split('\n').filter((line) => line !== '');
    return lines.map((line) => {
      const { event, records } = JSON.parse(line) as { event: string; records?: number };
      return records === undefined ? event : [event, records];
    });
  }
}

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

let output: FakeOutput;
let logger: RootLogger;
beforeEach(() => {
  output = new FakeOutput();
  logger = createLogger({ level: 'info', format: 'json', destination: output });
});
afterEach(() => logger.close());

describe('an output that fails', () => {
  test('loses the records of that time, and the next one reports their number', async () => {
    logger.info('a');
    await turn();
    output.isFull = true;
    logger.info('b');
    await turn();
    logger.info('c');
    await turn();
    output.isFull = false;
    logger.info('d');
    await turn();
    expect(output.events).toEqual(['a', ['log_records_lost', 2], 'd']);
  });

  test('is retried even if nothing else is logged', async () => {
    const lossReport = (records: number): string =>
      JSON.stringify({ event: 'log_records_lost', records });
    const lines = new LogOutput({ destination: output, lossReport, retryMs: 1 });
    output.isFull = true;
    lines.write('"a"\n');
    await new Promise((resolve) => setTimeout(resolve, 10));
    expect(output.text).toBe('');
    output.isFull = false;
    while (output.text === '') await turn();
    expect(output.events).toEqual([['log_records_lost', 1]]);
  });
});

describe('an output that nobody reads', () => {
  test('keeps a limited number of records, and reports the number of lost ones later', async () => {
    output.isReading = false;
    const padding = 'x'.repeat(1000);
    for (let i = 0; i < 10_000; i++) logger.info(`event ${i}`, { padding });
    await turn();
    expect(output.writableLength).toBeLessThan(1.1 * 1024 * 1024);
    output.isReading = true;
    await turn();
    logger.info('last');
    await turn();
    const events = output.events;
    const kept = events.length - 2;
    expect(kept).toBeGreaterThan(500);
    expect(events.slice(0, kept)).toEqual(Array.from({ length: kept }, (_, i) => `event ${i}`));
    expect(events.slice(kept)).toEqual([['log_records_lost', 10_000 - kept], 'last']);
  });
});
