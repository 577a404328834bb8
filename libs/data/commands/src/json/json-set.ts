import { isUtf8 } from 'node:buffer';
import {
  checkJsonLimits,
  jsonBytesMax,
  jsonBytesOf,
  JsonObject,
  NameMap,
  parseJson,
  unshared,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import { allKeys } from '../table/key-specs.ts';
import { rootForWrite, storeRoot } from './json-at.ts';
import { indexOutOfBounds, jsonCommand, missingPath } from './json-command.ts';
import { units } from './json-work.ts';
import type { JsonWork } from './json-work.ts';
import { changed, outermost } from './path/edit.ts';
import type { JsonPath, Step } from './path/json-path.ts';
import { parsePath } from './path/parse-path.ts';
import { select } from './path/select.ts';
import { floatTypeArgument, withFloatArrays } from './values/float-arrays.ts';
import type { FloatType } from './values/float-arrays.ts';
import { merged } from './values/merge-patch.ts';

const notAtRoot = new CommandError('ERR new objects must be created at the root');
const notStatic = new CommandError('ERR wrong static path');
const notUtf8 = new CommandError("Couldn't parse as UTF-8 string");

/** NX only adds a value, and XX only replaces values. */
type SetCondition = 'nx' | 'xx' | null;

export const jsonSet = jsonCommand({
  name: 'json.set',
  syntax: 'key path value [condition(NX | XX)] [FPHA fpha-type(FP16 | BF16 | FP32 | FP64)]',
  arity: -4,
  access: 'grows',
  summary: 'Creates a JSON document, or sets the values at a path.',
  run({ db, args, work }, reply) {
    const [, key, pathText, json] = args as [string, string, string, string];
    const { condition, floatType } = optionsOf(args);
    const root = rootForWrite(db, key);
    const parsed = parseJson(json);
    const value = floatType === null ? parsed : withFloatArrays(parsed, floatType, work);
    const next = withValue(root, parsePath(pathText, work), value, condition, work);
    if (next === undefined) return reply.null();
    storeRoot(db, key, next, 'json.set');
    reply.ok();
  },
});

export const jsonMset = jsonCommand({
  name: 'json.mset',
  syntax: 'triplet{key path value}...',
  arity: -4,
  access: 'grows',
  keys: allKeys(3, 'RW', 'update'),
  summary: 'Sets values in several JSON documents, either all or none.',
  run({ db, args, work }, reply) {
    if (args.length % 3 !== 1) throw wrongArgumentCount('json.mset');
    const roots = new NameMap<JsonNode>();
    let bytesLeft = jsonBytesMax;
    for (let i = 1; i < args.length; i += 3) {
      const [key, pathText, json] = args.slice(i, i + 3) as [string, string, string];
      const root = roots.has(key) ? roots.get(key) : rootForWrite(db, key);
      const value = parseJson(json, bytesLeft);
      bytesLeft -= jsonBytesOf(value);
      const next = withValue(root, parsePath(pathText, work), value, null, work);
      if (next === undefined) throw missingPath;
      checkJsonLimits(next);
      roots.set(key, next);
    }
    for (let i = 1; i < args.length; i += 3) {
      const key = args[i] as string;
      storeRoot(db, key, roots.get(key) as JsonNode, 'json.mset');
    }
    reply.ok();
  },
});

export const jsonMerge = jsonCommand({
  name: 'json.merge',
  syntax: 'key path value',
  arity: 4,
  access: 'grows',
  summary: 'Applies a JSON Merge Patch to the values at a path.',
  run({ db, args, work }, reply) {
    const [, key, pathText, json] = args as [string, string, string, string];
    const root = rootForWrite(db, key);
    const patch = parseJson(json);
    const path = parsePath(pathText, work);
    const matches = root === undefined ? [] : select(root, path.steps, work);
    const next =
      root === undefined || matches.length === 0
        ? withNewValue(root, path, patch, work)
        : changed(root, matches, (value) => merged(value, patch, work), work);
    if (next === undefined) return reply.null();
    storeRoot(db, key, next, 'json.merge');
    reply.ok();
  },
});

/** The root after JSON.SET. Undefined if the command has nothing to do. */
function withValue(
  root: JsonNode | undefined,
  path: JsonPath,
  value: JsonNode,
  condition: SetCondition,
  work: JsonWork,
): JsonNode | undefined {
  const matches = root === undefined ? [] : select(root, path.steps, work);
  if (root === undefined || matches.length === 0) {
    return condition === 'xx' ? undefined : withNewValue(root, path, value, work);
  }
  return condition === 'nx'
    ? undefined
    : changed(root, outermost(matches, work), () => value, work);
}

/** Adds a value at a path without matches. Undefined if its parent is not an object. */
function withNewValue(
  root: JsonNode | undefined,
  { steps }: JsonPath,
  value: JsonNode,
  work: JsonWork,
): JsonNode | undefined {
  if (steps.length === 0) return value;
  if (root === undefined) throw notAtRoot;
  if (!steps.every(isStatic)) throw notStatic;
  const last = steps.at(-1)?.selectors[0];
  if (last?.kind !== 'name') throw indexOutOfBounds;
  if (!isUtf8(Buffer.from(last.name, 'latin1'))) throw notUtf8;
  const parents = select(root, steps.slice(0, -1), work);
  const parent = parents[0]?.value;
  if (!(parent instanceof JsonObject)) return undefined;
  work.charge(units.resizing);
  return changed(root, parents, () => parent.withMember(unshared(last.name), value), work);
}

/** Whether a step leads to one place at most. */
function isStatic({ isRecursive, selectors }: Step): boolean {
  const kind = selectors.length === 1 && !isRecursive ? selectors[0]?.kind : undefined;
  return kind === 'name' || kind === 'index';
}

function optionsOf(args: readonly string[]) {
  let condition: SetCondition = null;
  let floatType: FloatType | null = null;
  for (let i = 4; i < args.length; i++) {
    const word = (args[i] as string).toLowerCase();
    if ((word === 'nx' || word === 'xx') && condition === null) condition = word;
    else if (word !== 'fpha') throw syntaxError;
    else if (++i === args.length) throw wrongArgumentCount('json.set');
    else floatType = floatTypeArgument(args[i] as string);
  }
  return { condition, floatType };
}
