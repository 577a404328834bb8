import {
  isJsonContainer,
  isJsonNumber,
  JsonArray,
  JsonObject,
  numericValue,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { wrongArgumentCount } from '../table/arguments.ts';
import { jsonCommand, missingKey, rootForWrite, storeRoot } from './json-command.ts';
import type { JsonCommand } from './json-command.ts';
import { pathOf } from './matches.ts';
import { changed, outermost, without } from './path/edit.ts';
import { select } from './path/select.ts';

const deleting: Omit<JsonCommand, 'name' | 'summary'> = {
  syntax: 'key [path]',
  arity: -2,
  access: 'changes',
  run(call, reply) {
    const { db, args, work } = call;
    const [name, key] = args as [string, string];
    if (args.length > 3) throw wrongArgumentCount(name.toLowerCase());
    const { steps } = pathOf(call);
    const root = rootForWrite(call, key);
    if (root === undefined) return reply.integer(0);
    const matches = outermost(select(root, steps, work), work);
    if (matches.length === 0) return reply.integer(0);
    const next = steps.length === 0 ? null : without(root, matches, work);
    // As in Redis, the key goes with the last member or element of the root.
    if (isJsonContainer(next) && next.size > 0) storeRoot(call, root, next, 'json.del');
    else if (db.delete(key)) db.notify('d', 'json.del', key);
    reply.integer(matches.length);
  },
};

export const jsonDel = jsonCommand({
  ...deleting,
  name: 'json.del',
  summary: 'Deletes the values at a path.',
});

export const jsonForget = jsonCommand({
  ...deleting,
  name: 'json.forget',
  summary: 'Deletes the values at a path, like JSON.DEL.',
});

export const jsonClear = jsonCommand({
  name: 'json.clear',
  syntax: 'key [path]',
  arity: -2,
  access: 'changes',
  summary: 'Empties the arrays and objects at a path, and sets its numbers to 0.',
  run(call, reply) {
    const { args, work } = call;
    if (args.length > 3 && work.followsRedis88) throw wrongArgumentCount('json.clear');
    const key = args[1] as string;
    const { steps } = pathOf(call);
    const root = rootForWrite(call, key);
    if (root === undefined) throw missingKey;
    const filled = select(root, steps, work).filter(({ value }) => isFilled(value));
    const matches = outermost(filled, work);
    if (matches.length > 0)
      storeRoot(call, root, changed(root, matches, cleared, work), 'json.clear');
    reply.integer(matches.length);
  },
});

function isFilled(value: JsonNode): boolean {
  if (isJsonNumber(value)) return numericValue(value) !== 0;
  return isJsonContainer(value) && value.size > 0;
}

function cleared(value: JsonNode): JsonNode {
  if (value instanceof JsonArray) return JsonArray.of([]);
  return value instanceof JsonObject ? JsonObject.of([]) : 0;
}
