import { byteStringOfView } from './byte-string.ts';

/**
 * Receives the reply of a command. All strings are byte strings (one character per byte, latin1).
 * Aggregates announce their length first. The caller then writes exactly that many elements, or
 * twice as many for maps. Types that RESP2 lacks are written as Redis writes them there: maps and
 * sets as arrays, doubles as bulk strings, null as `$-1`.
 */
export interface ReplySink {
  /** 2 or 3, as negotiated by HELLO. */
  readonly protocol: 2 | 3;
  /** `+OK` */
  ok(): void;
  /** A simple string; must not contain CR or LF. */
  simple(text: string): void;
  /**
   * The complete error line without `-`, starting with its code: `ERR syntax error`. CR and LF
   * become spaces.
   */
  error(line: string): void;
  integer(value: number | bigint): void;
  bulk(value: string): void;
  /** A bulk string, or the null of the protocol (`$-1` or `_`). */
  bulkOrNull(value: string | null | undefined): void;
  null(): void;
  /** `*-1` in RESP2, `_` in RESP3. */
  nullArray(): void;
  array(length: number): void;
  /** `entries` key-value pairs follow. */
  map(entries: number): void;
  set(length: number): void;
  /** An out-of-band push in RESP3, an array in RESP2. */
  push(length: number): void;
  /** `text` is the number as Redis prints it (`3.1`, `inf`, `-inf`, `nan`). */
  double(text: string): void;
  boolean(value: boolean): void;
  bigNumber(decimal: string): void;
  /** `format` has three characters, `txt` or `mkd`; RESP2 gets a plain bulk string. */
  verbatim(format: string, text: string): void;
  /** A sink may offer this to spare a string. Call it through {@link writeBulkBytes}. */
  bulkBytes?(source: DataView, from: number, to: number): void;
  /** A sink may offer this to spare a string. Call it through {@link writeBulkInteger}. */
  bulkInteger?(value: number): void;
  /** A sink may offer this to spare a string. Call it through {@link writeIntegerDouble}. */
  integerDouble?(value: number): void;
}

/** Writes bytes `[from, to)` as a bulk string. They are copied, and may change after the call. */
export function writeBulkBytes(reply: ReplySink, source: DataView, from: number, to: number): void {
  if (reply.bulkBytes === undefined) reply.bulk(byteStringOfView(source, from, to));
  else reply.bulkBytes(source, from, to);
}

/** Writes a safe integer as a bulk string. */
export function writeBulkInteger(reply: ReplySink, value: number): void {
  if (reply.bulkInteger === undefined) reply.bulk(String(value));
  else reply.bulkInteger(value);
}

/** Writes a safe integer as a double. Negative zero becomes `0`. */
export function writeIntegerDouble(reply: ReplySink, value: number): void {
  if (reply.integerDouble === undefined) reply.double(String(value));
  else reply.integerDouble(value);
}
