import { JsonError } from '@kiwi/datatypes';
import type { ReadonlyBloomFilter, ReadonlyJsonValue } from '@kiwi/datatypes';
import type { Value } from '@kiwi/keyspace';
import { moduleId, moduleName } from '../file/module-name.ts';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { bloomVersion, hasKnownHashing, readBloom, writeBloom } from './bloom-serializer.ts';
import { jsonVersions, readJson, writeJson } from './json-serializer.ts';
import { ModuleReader, ModuleWriter } from './module-fields.ts';
import { moduleType } from './rdb-types.ts';

const bloomId = moduleId('MBbloom--', bloomVersion);
const jsonId = moduleId('ReJSON-RL', jsonVersions.text);

/** The readers of the types that modules give Redis and that Kiwi has, by name and encoding. */
const readers = new Map<bigint, (reader: ModuleReader) => Value>([
  [bloomId, readBloom],
  ...Object.values(jsonVersions).map(
    (version) =>
      [
        moduleId('ReJSON-RL', version),
        (reader: ModuleReader) => readJson(reader, version),
      ] as const,
  ),
]);

/** Whether Kiwi has the type of a module's value, and knows its encoding. */
export function isKnownModuleValue(value: Buffer): boolean {
  const reader = new RdbReader(value);
  const id = reader.bigSize();
  return id === bloomId ? hasKnownHashing(new ModuleReader(reader)) : readers.has(id);
}

/** Reads the id of a module and its fields. Throws `MalformedPayload` for invalid bytes. */
export function readModuleValue(reader: RdbReader): Value {
  const id = reader.bigSize();
  const read = readers.get(id);
  if (read === undefined) throw new MalformedPayload(`data of the module ${moduleName(id)}`);
  const fields = new ModuleReader(reader);
  try {
    const value = read(fields);
    fields.end();
    return value;
  } catch (error) {
    const isRefused = error instanceof JsonError || error instanceof RangeError;
    throw isRefused ? new MalformedPayload(error.message) : error;
  }
}

export function writeModuleValue(
  writer: RdbWriter,
  value: ReadonlyBloomFilter | ReadonlyJsonValue,
): void {
  writer.type(moduleType);
  writer.size(value.type === 'MBbloom--' ? bloomId : jsonId);
  const fields = new ModuleWriter(writer);
  if (value.type === 'MBbloom--') writeBloom(fields, value);
  else writeJson(fields, value);
  fields.end();
}
