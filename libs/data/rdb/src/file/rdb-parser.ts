import type { HashValue } from '@kiwi/datatypes';
import { StorageError } from '@kiwi/kernel';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { CompactHashReader, isCompactHash } from '../values/compact-hashes.ts';
import { writeHash } from '../values/hash-serializer.ts';
import { moduleName } from '../values/module-fields.ts';
import { isKnownModuleValue } from '../values/module-serializer.ts';
import { arrayType, earlyHashTypes, rdbTypes } from '../values/rdb-types.ts';
import { headerBytes, malformedFile, opcodes, readFileHeader } from './file-header.ts';
import type { FileHeader } from './file-header.ts';
import { newerRecordOf } from './newer-records.ts';
import { RdbInput } from './rdb-input.ts';
import { moduleMetadata } from './rdb-record.ts';
import type { RdbRecord } from './rdb-record.ts';
import {
  arrived,
  count,
  skipArray,
  skipFieldsWithDeadlines,
  skipKeyMetadata,
  skipModuleData,
  skipSlotImport,
  skipValue,
} from './skip-value.ts';
import type { Waiting } from './skip-value.ts';
import { isSplittable, readInPieces } from './value-pieces.ts';

/** The first version with a checksum at the end. */
const checksumVersion = 5;

const valueTypes: ReadonlySet<number> = new Set(Object.values(rdbTypes));
/** Greater numbers are opcodes, so no key follows them. */
const valueTypeMax = 127;
/** The 64 bits of an earliest deadline that makes the distances from it absolute times. */
const firstMillisecond = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);

/** What a file says about a key before the key itself. */
interface KeyAttributes {
  deadlineMs: number | null;
  idleSeconds: number | null;
  frequency: number | null;
  hasMetadata: boolean;
}

/**
 * Reads an RDB file of any Redis or Valkey that arrives in pieces. Keeps only what it has not
 * returned yet: at most one value, and the last piece.
 */
export class RdbParser {
  readonly #input = new RdbInput();
  readonly #records = this.#read();
  #isDone = false;
  #failure: unknown = null;
  readonly #splitsValues: boolean;

  /** With `splitsValues`, it keeps about 4 MiB of a large collection; see `RdbKey.piece`. */
  constructor({ splitsValues = false }: { readonly splitsValues?: boolean } = {}) {
    this.#splitsValues = splitsValues;
  }

  /** Whether the end of the file was read. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Bytes of the file that were read. */
  get offset(): number {
    return this.#input.offset;
  }

  /** Adds a piece of the file, which must not change later. */
  feed(chunk: Uint8Array): void {
    this.#input.feed(chunk);
  }

  /**
   * The next record; null at the end and while bytes are missing. Throws `KIWI_RDB_MALFORMED` for a
   * damaged file, and for a record whose end it cannot find.
   */
  next(): RdbRecord | null {
    if (this.#failure !== null) throw this.#failure;
    try {
      const { value, done } = this.#records.next();
      if (done === true) this.#isDone = true;
      return value ?? null;
    } catch (error) {
      const isNamed = !(error instanceof MalformedPayload);
      this.#failure = isNamed ? error : this.#damaged(error.message, error);
      throw this.#failure;
    }
  }

  /** Call it when the file has ended. Throws when something is missing. */
  end(): void {
    if (this.#isDone) return;
    if (this.#input.offset < headerBytes) readFileHeader(this.#input.rest());
    throw malformedFile(
      `The RDB file is incomplete: it ends at byte ${this.#input.offset + this.#input.rest().length}, ` +
        `within the record at byte ${this.#input.recordOffset}.`,
      this.#input.recordOffset,
    );
  }

  /** What follows the end of the file, such as the commands of an append-only file. */
  rest(): Buffer {
    return this.#input.rest();
  }

  #damaged(what: string, cause?: unknown): StorageError {
    const { offset } = this.#input;
    return malformedFile(`The RDB file is damaged at byte ${offset}: ${what}.`, offset, cause);
  }

  *#read(): Generator<RdbRecord | null, void, undefined> {
    const input = this.#input;
    // Another kind of file is known by its first bytes, however short it is.
    while (input.rest().length < headerBytes) yield null;
    const header = readFileHeader(input.rest());
    input.skip(headerBytes);
    const compactHashes = new CompactHashReader(input);
    let database = 0;
    let attributes = noAttributes();
    for (;;) {
      input.forget();
      const type = input.byte() ?? (yield* arrived(() => input.byte()));
      switch (type) {
        case opcodes.end:
          if (header.version >= checksumVersion) yield* this.#checkSum();
          input.forget();
          return;
        case opcodes.database:
          database = yield* count(input);
          break;
        case opcodes.sizes:
          yield {
            kind: 'sizes',
            database,
            keys: yield* count(input),
            expiring: yield* count(input),
          };
          break;
        case opcodes.slotInfo:
          for (let i = 0; i < 3; i++) yield* count(input);
          break;
        case opcodes.keyMetadata:
          if (header.isValkey) yield* skipSlotImport(input);
          else {
            yield* skipKeyMetadata(input);
            attributes.hasMetadata = true;
          }
          break;
        case opcodes.hashTemplate:
          if (header.isValkey) throw yield* this.#unknown(type, header);
          yield* compactHashes.template();
          break;
        case opcodes.aux:
          yield { kind: 'aux', name: yield* text(input), value: yield* text(input) };
          break;
        case opcodes.function:
          yield { kind: 'function', source: yield* text(input) };
          break;
        case opcodes.deadlineMs:
          attributes.deadlineMs = Number(yield* arrived(() => input.uint64()));
          break;
        case opcodes.deadlineSeconds:
          attributes.deadlineMs = 1000 * (yield* arrived(() => input.uint32()));
          break;
        case opcodes.idleTime:
          attributes.idleSeconds = yield* count(input);
          break;
        case opcodes.frequency:
          attributes.frequency = yield* arrived(() => input.byte());
          break;
        case opcodes.moduleData: {
          const module = moduleName(yield* arrived(() => input.size()));
          const { offset } = input;
          yield* skipModuleData(input);
          if (module === 'ft_index0' && countsNothing(input.since(offset))) break;
          yield { kind: 'module', module, database, key: null };
          break;
        }
        case opcodes.moduleValue: {
          const key = yield* text(input);
          const { offset } = input;
          const module = moduleName(yield* arrived(() => input.size()));
          yield* skipModuleData(input);
          const value = input.since(offset);
          const { hasMetadata, ...use } = attributes;
          attributes = noAttributes();
          if (isKnownModuleValue(value)) {
            yield { kind: 'key', database, key, ...use, type, value, offset };
            if (hasMetadata) yield { kind: 'unsupported', what: moduleMetadata, database, key };
          } else yield { kind: 'module', module, database, key };
          break;
        }
        default: {
          if (!isKnownRecord(type, header)) throw yield* this.#unknown(type, header);
          const key = input.string() ?? (yield* text(input));
          const { deadlineMs, idleSeconds, frequency, hasMetadata } = attributes;
          attributes = noAttributes();
          if (type === arrayType) {
            yield* skipArray(input);
            yield { kind: 'unsupported', what: 'an array', database, key };
            break;
          }
          const { offset } = input;
          const laterType = header.isValkey ? undefined : earlyHashTypes.get(type);
          if (isCompactHash(type)) {
            const use = { deadlineMs, idleSeconds, frequency };
            const ordinary = encoded(yield* compactHashes.hash(type));
            yield { kind: 'key', database, key, ...use, ...ordinary, offset };
          } else if (this.#splitsValues && laterType === undefined && isSplittable(type)) {
            const use = { deadlineMs, idleSeconds, frequency };
            yield* readInPieces(input, { kind: 'key', database, key, ...use, type });
          } else {
            if (laterType === undefined) yield* skipValue(input, type);
            else yield* skipFieldsWithDeadlines(input, laterType);
            const value = input.since(offset);
            yield {
              kind: 'key',
              database,
              key,
              deadlineMs,
              idleSeconds,
              frequency,
              type: laterType ?? type,
              value: laterType === undefined ? value : Buffer.concat([firstMillisecond, value]),
              offset,
            };
          }
          if (hasMetadata) yield { kind: 'unsupported', what: moduleMetadata, database, key };
        }
      }
    }
  }

  /** A record does not state its length, so nothing after one of an unknown type can be read. */
  *#unknown(type: number, header: FileHeader): Waiting<StorageError> {
    const offset = this.#input.recordOffset;
    // In a file of a known version, the bytes after the type may be anything.
    const key = header.isNewer && type <= valueTypeMax ? yield* text(this.#input) : null;
    const record = key === null ? 'a record' : `the key ${JSON.stringify(key)}`;
    const newer = newerRecordOf(type, header);
    const cause = header.isNewer
      ? 'A newer server has written the file'
      : 'A server other than Redis and Valkey has written the file, or its bytes have changed';
    return new StorageError(
      'KIWI_RDB_MALFORMED',
      `The RDB file has ${record} of the unknown type ${type} at byte ${offset}. Kiwi cannot ` +
        'find the end of this record, so it cannot read what follows. ' +
        (newer === undefined ? `${cause}.` : `It is ${newer.what}. ${newer.remedy}.`),
      { details: { offset, unknownType: type } },
    );
  }

  /** A checksum of 0 means that the server wrote none. */
  *#checkSum(): Waiting {
    const computed = this.#input.checksum();
    const stored = yield* arrived(() => this.#input.uint64());
    if (stored !== 0n && stored !== computed) throw this.#damaged('its checksum is wrong');
  }
}

/** Whether the parser finds the end of a value of this type. */
export function isKnownRecord(type: number, { isValkey }: FileHeader): boolean {
  if (isValkey) return valueTypes.has(type) && type <= rdbTypes.hashWithAbsoluteDeadlines;
  return (
    valueTypes.has(type) || earlyHashTypes.has(type) || type === arrayType || isCompactHash(type)
  );
}

function encoded(hash: HashValue): { type: number; value: Buffer } {
  const writer = new RdbWriter();
  writeHash(writer, hash);
  const bytes = writer.take();
  return { type: bytes.readUInt8(0), value: bytes.subarray(1) };
}

/**
 * Redis Stack writes the record of its search indexes even without any. That has only two numbers:
 * whether it stands before or after the keys, and the count 0.
 */
function countsNothing(fields: Buffer): boolean {
  return /^020[12]020000$/.test(fields.toString('hex', 0, 6));
}

function noAttributes(): KeyAttributes {
  return { deadlineMs: null, idleSeconds: null, frequency: null, hasMetadata: false };
}

function text(input: RdbInput): Waiting<string> {
  return arrived(() => input.string());
}

/**
 * The records of an RDB file from any source of bytes. Throws `KIWI_RDB_MALFORMED` for another or a
 * damaged file.
 */
export async function* readRdb(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<RdbRecord, void, undefined> {
  for await (const records of readRdbInBatches(chunks)) yield* records;
}

/**
 * Works like {@link readRdb}, but with one promise for each chunk instead of each record. Read a
 * batch to its end before you ask for the next.
 */
export async function* readRdbInBatches(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  parser = new RdbParser(),
): AsyncGenerator<Iterable<RdbRecord>, void, undefined> {
  for await (const chunk of chunks) {
    parser.feed(chunk);
    yield arrivedRecords(parser);
    if (parser.isDone) return;
  }
  parser.end();
}

function* arrivedRecords(parser: RdbParser): Generator<RdbRecord, void, undefined> {
  for (let record = parser.next(); record !== null; record = parser.next()) yield record;
}
