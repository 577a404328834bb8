import type { Logger } from '@kiwi/kernel';
import { fits, message, repeated, text } from '@kiwi/rpc';
import type { ParameterChange } from '@kiwi/state-machine';
import { readRecord } from './access/user-file.ts';
import type { UserFile } from './access/user-file.ts';
import type { ServerSettings } from './settings.ts';
import { clusterParameterOf } from './parameters/redis-parameters.ts';
import type { StoredParameter } from './parameters/redis-parameters.ts';

const recordSchema = repeated(message({ name: text, value: text }));

/**
 * The log keeps the last edit of a parameter under this name, as a serial and the value. So an edit
 * counts once in a rolling restart, and again if the operator repeats it later.
 */
const editPrefix = 'configured:';

/**
 * The cluster-wide parameters in this node's configuration. One that the operator has edited since
 * the last start is newer than any CONFIG SET in the log, and replaces it.
 */
export class ConfiguredValues {
  /** The settings without any CONFIG SET. */
  readonly settings: ServerSettings;
  /** The value of each parameter that the configuration states. */
  readonly stated = new Map<string, string>();
  /** The edits that the log may not know yet. Null stands for a value that was removed. */
  readonly #edits = new Map<string, string | null>();
  /** The logged edits that this node has made or met at an earlier start. */
  readonly #known: Map<string, string>;
  readonly #record: UserFile | null;
  readonly #logger: Logger;

  /** @param record has the stated values of the last start */
  constructor(settings: ServerSettings, record: UserFile | null, logger: Logger) {
    this.settings = { ...settings };
    this.#record = record;
    this.#logger = logger;
    for (const name of settings.statedParameters.keys()) {
      this.stated.set(name, (clusterParameterOf(name) as StoredParameter).show(settings));
    }
    const former = this.#read();
    this.#known = new Map([...(former ?? [])].filter(([name]) => name.startsWith(editPrefix)));
    for (const name of former === null ? [] : [...former.keys(), ...this.stated.keys()]) {
      if (this.#known.has(name)) continue;
      const value = this.stated.get(name);
      if (value !== former?.get(name)) this.#edits.set(name, value ?? null);
    }
    if (former === null) this.#write(this.stated);
  }

  get hasEdits(): boolean {
    return this.#edits.size > 0;
  }

  /** What must be appended to a log with these parameters. */
  changesTo(logged: readonly ParameterChange[]): ParameterChange[] {
    return [...this.#edits].flatMap(([name, value]) => {
      const key = editPrefix + name;
      const shown = JSON.stringify(value);
      const last = valueIn(logged, key) ?? '0';
      const serial = Number.parseInt(last);
      // Another node has brought this edit, so a CONFIG SET may be newer.
      if (last === `${serial} ${shown}` && last !== this.#known.get(key)) return [];
      const edit = { name: key, value: `${serial + 1} ${shown}` };
      return valueIn(logged, name) === null ? [edit] : [{ name, value }, edit];
    });
  }

  /** This log has all edits. */
  settle(logged: readonly ParameterChange[]): void {
    for (const name of this.#edits.keys())
      this.#known.set(editPrefix + name, valueIn(logged, editPrefix + name) ?? '');
    this.#edits.clear();
    this.#write(new Map([...this.stated, ...this.#known]));
  }

  /** CONFIG REWRITE has put the present values of these parameters into the file. */
  rewritten(names: readonly string[], present: ServerSettings): void {
    // The processes of other shards share the record.
    const recorded = this.#read() ?? new Map(this.stated);
    for (const { name, field, show } of names.flatMap((one) => clusterParameterOf(one) ?? [])) {
      if (present.statedParameters.get(name) === 'process') continue;
      Object.assign(this.settings, { [field]: Reflect.get(present, field) as unknown });
      for (const values of [this.stated, recorded]) values.set(name, show(present));
    }
    this.#write(recorded);
  }

  /** Without a valid record, nothing is known to be edited. An I/O error must not hide an edit. */
  #read(): Map<string, string> | null {
    const record = readRecord(this.#record);
    try {
      const list: unknown = JSON.parse(record ?? '');
      return fits(recordSchema, list)
        ? new Map(list.map(({ name, value }) => [name, value]))
        : null;
    } catch {
      return null;
    }
  }

  #write(values: ReadonlyMap<string, string>): void {
    try {
      const list = Array.from(values, ([name, value]) => ({ name, value }));
      this.#record?.write(`${JSON.stringify(list)}\n`);
    } catch (error) {
      this.#logger.error('configured_parameters_not_recorded', { error });
    }
  }
}

function valueIn(logged: readonly ParameterChange[], name: string): string | null {
  return logged.find((one) => one.name === name)?.value ?? null;
}
