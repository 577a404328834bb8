import { checkJsonLimits, JsonValue } from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';

const wrongType = new CommandError('Existing key has wrong Redis type');

/** The root of the document at a key. Undefined if there is no key. Throws for another type. */
export function rootAt(db: Database, key: string): JsonNode | undefined {
  return rootOf(db.lookup(key));
}

/** Works like {@link rootAt}, for a command that may call {@link storeRoot}. */
export function rootForWrite(db: Database, key: string): JsonNode | undefined {
  return rootOf(db.peek(key));
}

/** Changes or creates a document, unless it exceeds a limit. The key keeps its deadline. */
export function storeRoot(db: Database, key: string, root: JsonNode, event: string): void {
  checkJsonLimits(root);
  const document = db.lookupForWrite(key);
  if (document instanceof JsonValue) document.setRoot(root);
  else db.put(key, new JsonValue(root));
  db.notify('d', event, key);
}

function rootOf(value: ReadonlyValue | undefined): JsonNode | undefined {
  if (value === undefined) return undefined;
  if (value instanceof JsonValue) return value.root;
  throw wrongType;
}
