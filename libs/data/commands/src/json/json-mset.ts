import {
  isJsonContainer,
  jsonBytesOf,
  jsonDepthOf,
  JsonObject,
  NameMap,
  unshared,
} from '@kiwi/datatypes';
import type { JsonArray, JsonNode } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { WorkingMemory } from '../limits/reserving.ts';
import { copyBytesMax } from '../limits/sources.ts';
import { wrongArgumentCount } from '../table/arguments.ts';
import { allKeys } from '../table/definition.ts';
import { failIfRepeated, jsonCommand, missingPath, putRoot, rootForWrite } from './json-command.ts';
import type { JsonCall } from './json-command.ts';
import { halfBytes } from './json-memory.ts';
import { newMemberAt, withValue } from './json-set.ts';
import { units } from './json-work.ts';
import type { JsonWork } from './json-work.ts';
import { changed, outermost } from './path/edit.ts';
import type { JsonPath, Match } from './path/json-path.ts';
import { parsePath } from './path/parse-path.ts';
import { positionOf, select } from './path/select.ts';

/** Redis skips a change that would nest arrays and objects deeper. */
const redisDepthMax = 127;

type Triplet = readonly [key: string, path: string, json: string];

/** The new documents, and the key of each triplet that has changed one. */
interface Outcome {
  readonly roots: NameMap<JsonNode>;
  readonly changedKeys: readonly string[];
}

/** Where a value goes: the names and indexes on the way, and then the name of a new member. */
interface Target {
  readonly way: readonly string[];
  readonly newName: string | null;
}

export const jsonMset = jsonCommand({
  name: 'json.mset',
  syntax: 'triplet{key path value}...',
  arity: -4,
  access: 'grows',
  keys: allKeys(3, 'RW', 'update'),
  summary: 'Sets values in several JSON documents, either all or none.',
  run(call, reply) {
    const { db, args, context, work } = call;
    if (args.length % 3 !== 1) throw wrongArgumentCount('json.mset');
    const triplets: Triplet[] = [];
    for (let i = 1; i < args.length; i += 3) {
      triplets.push([args[i] as string, args[i + 1] as string, args[i + 2] as string]);
    }
    const isOfRedis = work.followsRedis88 && context.isRepeating === true;
    const { roots, changedKeys } = (isOfRedis ? setAsRedis : setInTurn)(call, triplets);
    for (const key of changedKeys) {
      putRoot(db, key, roots.get(key) as JsonNode, 'json.mset');
      context.keyspace.makeRoom();
    }
    // A replica would resolve the paths as Redis does.
    if (work.followsRedis88 && !isOfRedis) {
      context.effects?.replaceAll(triplets.map((triplet) => ['JSON.SET', ...triplet]));
    }
    reply.ok();
  },
});

/** Each path sees the changes before it, and must lead somewhere. */
function setInTurn(call: JsonCall, triplets: readonly Triplet[]): Outcome {
  const { work, context } = call;
  const { memory } = work;
  // A small document may be packed, and then the command holds a copy.
  const copies = context.keyspace.revision >= revision.ninth ? new WorkingMemory(context) : null;
  const roots = new NameMap<JsonNode>();
  const changedKeys = triplets.map(([key]) => key);
  // All documents stay in memory to the end, and the next one may be as large as any.
  const holdsDocuments =
    memory.limitsDocuments && changedKeys.some((key) => key !== changedKeys[0]);
  if (holdsDocuments) memory.hold(halfBytes);
  for (const [key, pathText, json] of triplets) {
    const root = roots.has(key) ? roots.get(key) : rootForWrite(call, key);
    const value = memory.parse(json);
    const path = parsePath(pathText, work);
    const isKept = root !== undefined && path.steps.length > 0 && !roots.has(key);
    if (holdsDocuments && isKept) memory.hold(jsonBytesOf(root));
    if (isKept && jsonBytesOf(root) <= copyBytesMax) copies?.hold(jsonBytesOf(root));
    const next = withValue(root, path, value, null, work);
    if (next === undefined) throw missingPath;
    memory.checkChange(key, root, next);
    roots.set(key, next);
  }
  return { roots, changedKeys };
}

/** Redis resolves all paths before the first change, and skips what leads nowhere by its turn. */
function setAsRedis(call: JsonCall, triplets: readonly Triplet[]): Outcome {
  const { work } = call;
  const roots = new NameMap<JsonNode>();
  const changedKeys: string[] = [];
  const resolved = triplets.map(([key, pathText, json]) => {
    const targets = targetsOf(rootForWrite(call, key), parsePath(pathText, work), work);
    if (targets.length === 0) failIfRepeated(call);
    return { key, targets, value: work.memory.parse(json) };
  });
  for (const { key, targets, value } of resolved) {
    const former = roots.has(key) ? roots.get(key) : rootForWrite(call, key);
    let root: JsonNode | undefined;
    for (const target of targets) {
      const next = withValueAt(root ?? former ?? null, target, value, work);
      if (next !== undefined) root = next;
    }
    if (root === undefined) continue;
    work.memory.checkChange(key, former, root);
    roots.set(key, root);
    changedKeys.push(key);
  }
  return { roots, changedKeys };
}

function targetsOf(root: JsonNode | undefined, path: JsonPath, work: JsonWork): Target[] {
  if (path.steps.length === 0) return [{ way: [], newName: null }];
  const matches = root === undefined ? [] : outermost(select(root, path.steps, work), work);
  if (matches.length > 0) return matches.map((match) => ({ way: wayTo(match), newName: null }));
  const { parents, name } = newMemberAt(root, path, work);
  return parents.map((parent) => ({ way: wayTo(parent), newName: name }));
}

function wayTo({ parent, position }: Match): string[] {
  if (parent === null) return [];
  const { value } = parent;
  return [...wayTo(parent), value instanceof JsonObject ? value.nameAt(position) : `${position}`];
}

/** Undefined if the target no longer exists, or if an earlier triplet has added its member. */
function withValueAt(
  root: JsonNode,
  { way, newName }: Target,
  value: JsonNode,
  work: JsonWork,
): JsonNode | undefined {
  const depth = way.length + (newName === null ? 0 : 1);
  if (depth > 0 && depth + jsonDepthOf(value) > redisDepthMax) return undefined;
  let match: Match = { value: root, parent: null, position: 0 };
  for (const name of way) {
    const container = match.value;
    if (!isJsonContainer(container)) return undefined;
    const position = positionIn(container, name, work);
    if (position < 0) return undefined;
    match = { value: container.valueAt(position), parent: match, position };
  }
  if (newName === null) return changed(root, [match], () => value, work);
  const object = match.value;
  if (!(object instanceof JsonObject) || positionOf(object, newName, work) >= 0) return undefined;
  work.charge(units.resizing);
  return changed(root, [match], () => object.withMember(unshared(newName), value), work);
}

/** Redis keeps a way as texts, so an index may find a member, and a name an element. */
function positionIn(container: JsonArray | JsonObject, name: string, work: JsonWork): number {
  if (container instanceof JsonObject) return positionOf(container, name, work);
  return /^\+?\d+$/.test(name) && Number(name) < container.size ? Number(name) : -1;
}
