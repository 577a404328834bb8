import { escapeJsonString, jsonBytesMax, jsonDepthMax, JsonValue } from '@kiwi/datatypes';
import type { ReadonlyJsonValue } from '@kiwi/datatypes';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import type { ModuleReader, ModuleWriter } from './module-fields.ts';

/** The encodings of JSON values. Redis and Valkey both write the last one. */
export const jsonVersions = { nodes: 0, textWithIndex: 2, text: 3 } as const;

/** Stands before each node in the first encoding. */
const nodeKinds = {
  null: 0x01,
  string: 0x02,
  double: 0x04,
  integer: 0x08,
  boolean: 0x10,
  object: 0x20,
  array: 0x40,
  member: 0x80,
} as const;

export function writeJson(writer: ModuleWriter, document: ReadonlyJsonValue): void {
  writer.string(document.toString());
}

/** Throws a `MalformedPayload` or a `JsonError`. */
export function readJson(reader: ModuleReader, version: number): JsonValue {
  if (version === jsonVersions.nodes) return JsonValue.parse(nodeText(reader, 0));
  const text = reader.string();
  // The names of a search index and of a field in it may follow.
  if (version === jsonVersions.textWithIndex && reader.unsigned() > 0) {
    reader.string();
    reader.string();
  }
  return JsonValue.parse(text);
}

/** The JSON of a node in the first encoding. */
function nodeText(reader: ModuleReader, depth: number): string {
  if (depth > jsonDepthMax) throw new MalformedPayload('a JSON value is nested too deeply');
  const kind = reader.unsigned();
  switch (kind) {
    case nodeKinds.null:
      return 'null';
    case nodeKinds.string:
      return quoted(reader.string());
    case nodeKinds.double:
      // With an exponent, a whole number stays a float.
      return floatText(reader.double());
    case nodeKinds.integer:
      return String(reader.signed());
    case nodeKinds.boolean:
      return String(reader.string().startsWith('1'));
    case nodeKinds.array:
      return `[${joined(reader.unsigned(), () => nodeText(reader, depth + 1))}]`;
    case nodeKinds.object:
      return `{${joined(reader.unsigned(), () => memberText(reader, depth + 1))}}`;
    default:
      throw new MalformedPayload(`a JSON node of the unknown kind ${kind}`);
  }
}

function memberText(reader: ModuleReader, depth: number): string {
  if (reader.unsigned() !== nodeKinds.member) throw new MalformedPayload('a member is missing');
  return concatenated(`${quoted(reader.string())}:`, nodeText(reader, depth));
}

function floatText(value: number): string {
  return Object.is(value, -0) ? '-0.0' : value.toExponential();
}

function quoted(text: string): string {
  return `"${escapeJsonString(text)}"`;
}

function joined(count: number, next: () => string): string {
  let text = '';
  for (let i = 0; i < count; i++) text = concatenated(i === 0 ? '' : `${text},`, next());
  return text;
}

function concatenated(first: string, second: string): string {
  if (first.length + second.length > jsonBytesMax) {
    throw new MalformedPayload('a JSON value is too large');
  }
  return first + second;
}
