import { definitionsAux, lackingDataOfRecord } from '@kiwi/commands';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { addingCalls, decodeValue, payloadOf, RdbParser } from '@kiwi/rdb';
import type { RdbKey, RdbRecord } from '@kiwi/rdb';
import type { SourceConnection } from '@kiwi/redis-client';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { FollowedIndexes } from './followed-indexes.ts';
import { PermanentError } from './permanent-error.ts';
import type { SourceCommands } from './source-commands.ts';

const pieceBytes = 256 * 1024;
const pieceSteps = 1000;
const markBytes = 40;
/** The name under which the search module of Redis stores its indexes. */
const searchModule = 'ft_index0';

export interface SnapshotHost {
  readonly commands: SourceCommands;
  readonly indexes: FollowedIndexes;
  /** Asks the Redis for its indexes on another connection. */
  readonly askForIndexes: () => Promise<readonly EncodedFrame[]>;
  readonly logger: Logger;
  /** Whether to decode every value, which finds damage that otherwise only RESTORE would. */
  readonly checksValues: boolean;
}

/**
 * Reads the RDB file that a Redis sends for a full resynchronization, and passes on its content.
 * What follows the file remains in the connection. Returns the database that the stream after it
 * has selected.
 */
export async function readSnapshot(
  connection: SourceConnection,
  onPiece: (steps: readonly EncodedFrame[]) => Promise<void> | void,
  host: SnapshotHost,
): Promise<number> {
  const announced = await connection.line();
  // Either the length, or a mark that follows a file of unknown length.
  const [, length, mark] = /^\$(?:(\d{1,16})|EOF:(.{40}))$/.exec(announced) ?? [];
  if (length === undefined && mark === undefined) {
    throw new Error(`it sent no RDB file: ${announced.replace(/^-/, '')}`);
  }
  const parser = new RdbParser({ splitsValues: true });
  const next = () => lasting(() => parser.next());
  let steps: EncodedFrame[] = [];
  let bytes = 0;
  let database = 0;
  const submit = async () => {
    await onPiece(steps);
    steps = [];
    bytes = 0;
  };
  while (!parser.isDone) {
    parser.feed(await connection.chunk());
    for (let record = next(); record !== null; record = next()) {
      if (record.kind === 'aux' && record.name === 'repl-stream-db') {
        database = Math.max(0, Number(record.value));
      }
      const hasIndexes =
        record.kind === 'module' && record.module === searchModule && record.key === null;
      const made = hasIndexes ? await host.askForIndexes() : lasting(() => stepsOf(record, host));
      for (const step of made) {
        if (step === null && record.kind === 'module' && record.key === null) {
          host.logger.warn('module_data_ignored', { module: record.module });
        }
        if (step === null) continue;
        steps.push(step);
        bytes += step.frame.length;
        if (bytes >= pieceBytes || steps.length >= pieceSteps) await submit();
      }
    }
  }
  await submit();
  connection.unread(parser.rest());
  if (mark !== undefined) await skipMark(connection, mark);
  else if (parser.offset !== Number(length)) throw new Error('it sent an RDB file of wrong length');
  return database;
}

/** The first piece of a large value creates its key. Nobody reads it before the file has ended. */
function stepsOf(record: RdbRecord, host: SnapshotHost): (EncodedFrame | null)[] {
  const { commands, indexes, checksValues } = host;
  if (record.kind === 'aux' && record.name === definitionsAux) return indexes.read(record.value);
  if (record.kind !== 'key' || (record.piece ?? 'first') === 'first') {
    const step = stepOf(record, commands);
    if (checksValues && step !== null && record.kind === 'key') decodeValue(record);
    return [step];
  }
  const calls = addingCalls(record.key, decodeValue(record));
  return calls.map((call) => commands.step(call, record.database));
}

function stepOf(record: RdbRecord, commands: SourceCommands): EncodedFrame | null {
  if (record.kind === 'key') return commands.step(restoreCall(record), record.database);
  if (record.kind === 'function') return commands.step(['FUNCTION', 'LOAD', record.source], 0);
  const lacking = lackingDataOfRecord(record);
  if (lacking === null) return null;
  return commands.stepWithout(lacking, 'database' in record ? record.database : 0);
}

/** The next file would be as unreadable as this one, and each costs the Redis a fork. */
function lasting<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    throw new PermanentError(`its data cannot be read: ${error.message.replace(/\.$/, '')}`);
  }
}

function restoreCall(record: RdbKey): readonly string[] {
  const { key, deadlineMs, idleSeconds, frequency } = record;
  const payload = payloadOf(record).toString('latin1');
  const call = ['RESTORE', key, String(deadlineMs ?? 0), payload, 'ABSTTL'];
  if (idleSeconds !== null) call.push('IDLETIME', String(idleSeconds));
  else if (frequency !== null) call.push('FREQ', String(frequency));
  return call;
}

async function skipMark(connection: SourceConnection, mark: string): Promise<void> {
  let received = Buffer.alloc(0);
  while (received.length < markBytes) {
    received = Buffer.concat([received, await connection.chunk()]);
  }
  if (received.toString('latin1', 0, markBytes) !== mark) {
    throw new Error('it sent no end mark after the RDB file');
  }
  connection.unread(received.subarray(markBytes));
}
