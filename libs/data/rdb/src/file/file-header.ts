import { StorageError } from '@kiwi/kernel';

/** Records of an RDB file besides keys. They share the number space of the value types. */
export const opcodes = {
  /** A key with data of a module. */
  moduleValue: 7,
  /** The field names that compact hashes share. Valkey uses the number otherwise. */
  hashTemplate: 242,
  /** Redis uses this opcode for what modules have attached to the next key. */
  keyMetadata: 243,
  /** Valkey uses this opcode for the slots that a node of a cluster is receiving. */
  slotImport: 243,
  slotInfo: 244,
  function: 245,
  moduleData: 247,
  idleTime: 248,
  frequency: 249,
  aux: 250,
  sizes: 251,
  deadlineMs: 252,
  deadlineSeconds: 253,
  database: 254,
  end: 255,
} as const;

/** The error for a file that cannot be read. `offset` is the position of the fault. */
export function malformedFile(message: string, offset: number, cause?: unknown): StorageError {
  return new StorageError('KIWI_RDB_MALFORMED', message, { cause, details: { offset } });
}

/** `REDIS0011` or `VALKEY080`. */
export const headerBytes = 9;

/** What other files begin with, and what to do about them. */
const otherFiles: readonly (readonly [start: string, what: string])[] = [
  ['\x1f\x8b', 'it is compressed by gzip. Decompress it first'],
  ['\x28\xb5\x2f\xfd', 'it is compressed by zstd. Decompress it first'],
  ['PK\x03\x04', 'it is a ZIP archive. Unpack it first'],
  [
    'VCS',
    'Valkey has compressed all of it with LZ4 or zstd. Run CONFIG SET rdbcompression yes there, ' +
      'and save it again',
  ],
  ['*', 'it is an append-only file'],
  ['file ', 'it is the manifest of an append-only file'],
];

/** The versions of Redis 8.10 and Valkey 9.1. */
const newestVersions = { redis: 15, valkey: 80 } as const;

export interface FileHeader {
  readonly version: number;
  /** Since Valkey 9, the two give some numbers different meanings. */
  readonly isValkey: boolean;
  /** Whether the file may have records that are newer than this library. */
  readonly isNewer: boolean;
}

export function readFileHeader(start: Buffer): FileHeader {
  const text = start.toString('latin1', 0, headerBytes);
  const [, ofRedis, ofValkey] = /^(?:REDIS(\d{4})|VALKEY(\d{3}))$/.exec(text) ?? [];
  const version = Number(ofRedis ?? ofValkey);
  if (!Number.isNaN(version)) {
    const isValkey = ofValkey !== undefined;
    return { version, isValkey, isNewer: version > newestVersions[isValkey ? 'valkey' : 'redis'] };
  }
  const other = otherFiles.find(([begin]) => text.startsWith(begin));
  const reason = other?.[1] ?? 'it does not begin with "REDIS" or "VALKEY" and a version';
  throw malformedFile(
    text === '' ? 'This is not an RDB file: it is empty.' : `This is not an RDB file: ${reason}.`,
    0,
  );
}

/** The header of a file with the version that a payload of DUMP has. */
export function fileHeaderFor(version: number): Buffer {
  const name = version >= newestVersions.valkey ? 'VALKEY' : 'REDIS';
  return Buffer.from(name + String(version).padStart(headerBytes - name.length, '0'));
}
