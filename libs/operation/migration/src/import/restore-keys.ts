import { setTimeout as pause } from 'node:timers/promises';
import { definitionsAux, lackingDataOfRecord } from '@kiwi/commands';
import type { IndexDefinitions, LackingData } from '@kiwi/commands';
import { stringBytesMax } from '@kiwi/datatypes';
import { StorageError, operationError } from '@kiwi/kernel';
import { databaseCount } from '@kiwi/keyspace';
import { decodeValue, payloadOf, writeFunctionPayload } from '@kiwi/rdb';
import type { RdbKey } from '@kiwi/rdb';
import { damaged, keyExists, lackingText, nameOf } from './import-summary.ts';
import type { ImportSummary } from './import-summary.ts';
import { IndexRestorer } from './index-restorer.ts';
import type { LineConnection } from './line-connection.ts';
import { PieceRestorer } from './piece-restorer.ts';
import type { Deletion, ImportRecord } from './sources/import-source.ts';
import { indexesIn } from './sources/source-indexes.ts';

export interface RestoreOptions {
  /** Replace keys that exist. */
  readonly isReplacing: boolean;
  /** Whether a key may come again, with a newer state. */
  readonly isFollowing: boolean;
  /** Whether to go on without the keys of types that Kiwi lacks. */
  readonly skipsUnsupported: boolean;
  /** Keys per second; Infinity for no limit. */
  readonly rate: number;
  readonly summary: ImportSummary;
  /** Returns the reason to stop, or null to go on. */
  readonly stoppedBy: () => string | null;
}

/** Replies that concern one key. After any other error the import ends. */
const reasons: readonly (readonly [start: string, reason: string])[] = [
  ['-BUSYKEY', keyExists],
  // SET with NX
  ['$-1', keyExists],
  ['-ERR Bad data format', damaged],
];

/** Creates the keys, functions and search indexes of a source in a running Kiwi. */
export async function restoreKeys(
  batches: AsyncIterable<Iterable<ImportRecord>>,
  connection: LineConnection,
  options: RestoreOptions,
): Promise<void> {
  const restorer = new Restorer(connection, options);
  try {
    await restoreAll(batches, restorer, options);
  } finally {
    // If the connection is lost, the next import of the key removes the rest.
    await restorer.pieces.abandon().catch(() => undefined);
  }
}

async function restoreAll(
  batches: AsyncIterable<Iterable<ImportRecord>>,
  restorer: Restorer,
  options: RestoreOptions,
): Promise<void> {
  for await (const records of batches) {
    for (const record of records) {
      // Most keys only fill a buffer. A promise for each would take as long as the rest.
      const waiting = restorer.restore(record);
      if (waiting !== null) await waiting;
      if (restorer.isStopped) return restorer.settle();
    }
    // The next change may be far away, and a fault must not wait for it.
    if (options.isFollowing) await restorer.settle();
  }
  await restorer.settle();
}

class Restorer {
  readonly pieces: PieceRestorer;
  readonly #indexes: IndexRestorer;
  readonly #connection: LineConnection;
  readonly #options: RestoreOptions;
  readonly #startMs = performance.now();
  #database = 0;
  #sent = 0;
  /** The first error that does not concern a single key. */
  #refusal: string | null = null;

  constructor(connection: LineConnection, options: RestoreOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#indexes = new IndexRestorer(connection, options);
    const onRefusal = (line: string, name: string) => this.#refuse(line, name);
    this.pieces = new PieceRestorer(connection, { ...options, onRefusal });
  }

  get isStopped(): boolean {
    return this.#refusal !== null || this.#options.stoppedBy() !== null;
  }

  /** Returns null if the next record can follow at once. */
  restore(record: ImportRecord): Promise<void> | null {
    if (record.kind === 'key') return this.#restoreKey(record);
    if (record.kind === 'deletion') return this.#delete(record);
    if (record.kind === 'function') return this.#restoreFunction(record.source);
    if (record.kind === 'indexes') return this.#restoreIndexes(record);
    if (record.kind === 'aux' && record.name === definitionsAux)
      return this.#restoreAux(record.value);
    const { summary } = this.#options;
    if (record.kind === 'note') summary.notes.add(record.text);
    else if (record.kind === 'omission') summary.skip(record.reason, record.name);
    else if (record.kind === 'lacking') return this.#leaveOut(record, null);
    else {
      const lacking = lackingDataOfRecord(record);
      if (lacking !== null)
        return this.#leaveOut(lacking, 'database' in record ? record.database : null);
      if (record.kind === 'module') {
        summary.notes.add(`Left out data of the module ${record.module} that belongs to no key.`);
      }
    }
    return null;
  }

  /** Waits for all replies. Throws if something prevented the rest. */
  async settle(): Promise<void> {
    await this.#connection.settled();
    if (this.#refusal !== null) throw operationError(`The server refused ${this.#refusal}`);
    const signal = this.#options.stoppedBy();
    if (signal !== null) throw operationError(`Stopped by ${signal}.`);
  }

  async #leaveOut(lacking: LackingData, database: number | null): Promise<void> {
    const { skipsUnsupported, isFollowing, summary } = this.#options;
    if (!skipsUnsupported) {
      await this.settle();
      throw operationError(`The source has ${lackingText(lacking)}`);
    }
    summary.leaveOut(lacking);
    if (!isFollowing || database === null) return;
    // The key may have had another type when it was last copied.
    for (const key of lacking.keys) await this.#delete({ kind: 'deletion', database, key });
  }

  #restoreKey(record: RdbKey): Promise<void> | null {
    const { key, deadlineMs, offset, piece } = record;
    const { summary, rate } = this.#options;
    if (piece === 'middle' || piece === 'last') return this.#restorePiece(record);
    if (deadlineMs !== null && deadlineMs <= Date.now()) {
      summary.expired++;
      return this.#options.isFollowing ? this.#delete(record) : null;
    }
    if (record.database >= databaseCount) {
      summary.skip(`in database ${record.database}, and Kiwi has ${databaseCount}`, nameOf(key));
      return null;
    }
    if (record.database !== this.#database) {
      return this.#select(record.database).then(() => this.#restoreKey(record) ?? undefined);
    }
    if (piece === 'first') return this.#restorePiece(record);
    const frame = this.#frameOf(record);
    if (frame === null) return null;
    this.#connection.sendFrame(frame, (line) => {
      if (line === '+OK') summary.imported++;
      else this.#refuse(line, nameOf(key));
      if (this.#refusal === null) summary.position = offset;
    });
    this.#sent++;
    if (rate !== Infinity) return this.#keepRate(rate);
    return this.#connection.isFull ? this.#connection.drained() : null;
  }

  async #restorePiece(record: RdbKey): Promise<void> {
    if (record.piece === 'first') await this.pieces.begin(record);
    await this.pieces.add(record);
    if (record.piece !== 'last') return;
    await this.#connection.settled();
    if (this.#refusal === null) this.#options.summary.position = record.offset;
    this.#sent++;
  }

  /** Returns null for a key that is skipped. */
  #frameOf(record: RdbKey): Buffer | string | null {
    const { summary, isReplacing } = this.#options;
    try {
      const frame = keyFrame(record, isReplacing);
      if (frame === null) summary.skip('the value is longer than 512 MB', nameOf(record.key));
      return frame;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      summary.skip(damaged, nameOf(record.key));
      return null;
    }
  }

  async #delete({ database, key }: Deletion | RdbKey): Promise<void> {
    if (database >= databaseCount) return;
    if (database !== this.#database) await this.#select(database);
    await this.#connection.send(['DEL', key], (line) => {
      if (line.startsWith('-')) this.#refuse(line, nameOf(key));
    });
  }

  #restoreFunction(source: string): Promise<void> {
    const payload = writeFunctionPayload([source]);
    const name = /^#!\S+\s+name=(\S+)/.exec(source)?.[1] ?? 'a library';
    const replacing = this.#options.isReplacing ? ['REPLACE'] : [];
    return this.#connection.send(['FUNCTION', 'RESTORE', payload, ...replacing], (line) => {
      const { summary } = this.#options;
      if (/^-ERR Library .* exists/.test(line)) {
        summary.skip('the library of functions exists; --replace overwrites', name);
      } else if (line.startsWith('-ERR ')) {
        summary.skip(`Kiwi refused the library of functions: ${line.slice(1)}`, name);
      } else if (line !== '+OK') this.#refuse(line, name);
    });
  }

  async #restoreIndexes(definitions: IndexDefinitions): Promise<void> {
    if (this.#database !== 0) await this.#select(0);
    await this.#indexes.restore(definitions);
  }

  async #restoreAux(text: string): Promise<void> {
    for (const record of indexesIn(text)) await this.restore(record);
  }

  /** Waits for the reply. Otherwise keys could get into the wrong database. */
  async #select(database: number): Promise<void> {
    const reply = await this.#connection.ask('SELECT', String(database));
    if (!reply.startsWith('+')) {
      throw operationError(`Kiwi refused database ${database}: ${reply.slice(1)}`);
    }
    this.#database = database;
  }

  async #keepRate(rate: number): Promise<void> {
    await this.#connection.drained();
    const aheadMs = (1000 * this.#sent) / rate - (performance.now() - this.#startMs);
    // Short pauses would not be exact.
    if (aheadMs > 20) await pause(aheadMs);
  }

  #refuse(line: string, name: string): void {
    const reason = reasons.find(([start]) => line.startsWith(start))?.[1];
    if (reason === undefined) this.#refusal ??= `${name}: ${line.slice(1)}`;
    else this.#options.summary.skip(reason, name);
  }
}

/** The type of strings in the RDB format. */
const stringType = 0;
/** Longer values are sent as bytes, without a copy as text. */
const textBytesMax = 64 * 1024;

/** Encodes the command that creates a key. Returns null if the value is too long for a command. */
function keyFrame(record: RdbKey, isReplacing: boolean): Buffer | string | null {
  const { type, value, idleSeconds, frequency } = record;
  const isPlain = type === stringType && idleSeconds === null && frequency === null;
  return isPlain && value.length <= textBytesMax
    ? setFrame(record, isReplacing)
    : restoreFrame(record, isReplacing);
}

/** SET takes a third of the time of RESTORE, and most keys are strings. */
function setFrame(record: RdbKey, isReplacing: boolean): string {
  const { key, deadlineMs } = record;
  const value = String(decodeValue(record));
  const count = 3 + (deadlineMs === null ? 0 : 2) + (isReplacing ? 0 : 1);
  let frame =
    `*${count}\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n` + `$${value.length}\r\n${value}\r\n`;
  if (deadlineMs !== null) {
    const deadline = String(deadlineMs);
    frame += `$4\r\nPXAT\r\n$${deadline.length}\r\n${deadline}\r\n`;
  }
  return isReplacing ? frame : `${frame}$2\r\nNX\r\n`;
}

function restoreFrame(record: RdbKey, isReplacing: boolean): Buffer | string | null {
  const { key, deadlineMs, idleSeconds, frequency } = record;
  const payload = payloadOf(record);
  if (payload.length > stringBytesMax) return null;
  const options = ['ABSTTL'];
  if (isReplacing) options.push('REPLACE');
  if (idleSeconds !== null) options.push('IDLETIME', String(idleSeconds));
  else if (frequency !== null) options.push('FREQ', String(frequency));
  const deadline = String(deadlineMs ?? 0);
  const head =
    `*${4 + options.length}\r\n$7\r\nRESTORE\r\n$${key.length}\r\n${key}\r\n` +
    `$${deadline.length}\r\n${deadline}\r\n$${payload.length}\r\n`;
  let tail = '\r\n';
  for (const option of options) tail += `$${option.length}\r\n${option}\r\n`;
  if (payload.length <= textBytesMax) return head + payload.toString('latin1') + tail;
  return Buffer.concat([Buffer.from(head, 'latin1'), payload, Buffer.from(tail, 'latin1')]);
}
