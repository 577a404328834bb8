import { NameMap, NameSet, stringBytes, unshared } from '@kiwi/datatypes';
import { CommandError } from './command-error.ts';

/** Scripts replay with these figures, so a change needs a new revision. */
const bytesMax = 4 * 1024 * 1024;
const entryBytes = 64;

const duplicateField = new CommandError('ERR duplicate field name in fieldset');
const tooLarge = new CommandError(
  'ERR the fieldsets of a connection may take 4 MiB. Remove some with HIMPORT DISCARD',
);

/** The named lists of fields that a connection or a script has defined with HIMPORT PREPARE. */
export class Fieldsets {
  /** Each list is in JSON, which is also its form in the log. */
  readonly #byName = new NameMap<string>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** The fields in JSON. It is empty for an unknown name. */
  find(name: string): string {
    return this.#byName.get(name) ?? '';
  }

  /** Defines or replaces a fieldset. If it throws, nothing has changed. */
  prepare(name: string, fields: readonly string[]): void {
    if (fields.reduce((sum, { length }) => sum + length, 0) > bytesMax) throw tooLarge;
    if (new NameSet(fields).size < fields.length) throw duplicateField;
    const encoded = JSON.stringify(fields);
    const bytes = this.#bytes - bytesOf(name, this.find(name)) + bytesOf(name, encoded);
    if (bytes > bytesMax) throw tooLarge;
    this.#byName.set(unshared(name), encoded);
    this.#bytes = bytes;
  }

  /** Returns how many fieldsets it has removed. Without a name, it removes all. */
  discard(name?: string): number {
    const names = name === undefined ? [...this.#byName.keys()] : [name];
    return names.filter((one) => {
      this.#bytes -= bytesOf(one, this.find(one));
      return this.#byName.delete(one);
    }).length;
  }

  copy(): Fieldsets {
    const copy = new Fieldsets();
    for (const [name, encoded] of this.#byName) copy.#byName.set(name, encoded);
    copy.#bytes = this.#bytes;
    return copy;
  }
}

function bytesOf(name: string, encoded: string): number {
  return encoded === '' ? 0 : entryBytes + stringBytes(name.length) + stringBytes(encoded.length);
}
