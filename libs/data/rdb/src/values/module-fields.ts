import { MalformedPayload } from '../primitives/malformed-payload.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';

/** Stands before each field of a module's data, and tells what follows. */
export const moduleFields = {
  end: 0,
  signed: 1,
  unsigned: 2,
  float: 3,
  double: 4,
  string: 5,
} as const;

/** Reads the fields of a module's value. Throws `MalformedPayload` for a field of another kind. */
export class ModuleReader {
  readonly #reader: RdbReader;

  constructor(reader: RdbReader) {
    this.#reader = reader;
  }

  unsigned(): number {
    return this.#field(moduleFields.unsigned).size();
  }

  /** Redis marks signed integers as unsigned ones, too. */
  signed(): bigint {
    const kind = this.#reader.size();
    if (kind !== moduleFields.signed && kind !== moduleFields.unsigned) throw unexpected(kind);
    return BigInt.asIntN(64, this.#reader.bigSize());
  }

  double(): number {
    return this.#field(moduleFields.double).double();
  }

  string(): string {
    return this.#field(moduleFields.string).string();
  }

  end(): void {
    this.#field(moduleFields.end);
  }

  #field(expected: number): RdbReader {
    const kind = this.#reader.size();
    if (kind !== expected) throw unexpected(kind);
    return this.#reader;
  }
}

function unexpected(kind: number): MalformedPayload {
  return new MalformedPayload(`an unexpected field of the kind ${kind} in a module's data`);
}

/** Writes the fields of a module's value. */
export class ModuleWriter {
  readonly #writer: RdbWriter;

  constructor(writer: RdbWriter) {
    this.#writer = writer;
  }

  unsigned(value: number): void {
    this.#writer.size(moduleFields.unsigned);
    this.#writer.size(value);
  }

  double(value: number): void {
    this.#writer.size(moduleFields.double);
    this.#writer.double(value);
  }

  string(text: string): void {
    this.#writer.size(moduleFields.string);
    this.#writer.string(text);
  }

  end(): void {
    this.#writer.size(moduleFields.end);
  }
}
