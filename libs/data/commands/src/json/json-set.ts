import { isUtf8 } from 'node:buffer';
import { jsonCopyBytesOf, JsonObject, unshared } from '@kiwi/datatypes';
import type { FloatType, JsonNode } from '@kiwi/datatypes';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import {
  failIfRepeated,
  indexOutOfBounds,
  jsonCommand,
  rootForWrite,
  storeRoot,
} from './json-command.ts';
import { notUtf8 } from './json-memory.ts';
import { units } from './json-work.ts';
import type { JsonWork } from './json-work.ts';
import { changed, outermost } from './path/edit.ts';
import type { JsonPath, Match, Step } from './path/json-path.ts';
import { parsePath } from './path/parse-path.ts';
import { positionOf, select } from './path/select.ts';
import { floatTypeArgument, withFloatArrays } from './values/float-arrays.ts';

const emptyObject = JsonObject.of([]);

/** Applies a JSON Merge Patch (RFC 7396). */
function merged(target: JsonNode, patch: JsonNode, work: JsonWork): JsonNode {
  if (!(patch instanceof JsonObject)) return patch;
  let result = target instanceof JsonObject ? target : emptyObject;
  for (let i = 0; i < patch.size; i++) {
    const name = patch.nameAt(i);
    const value = patch.valueAt(i);
    const position = positionOf(result, name, work);
    work.charge(position < 0 || value === null ? units.resizing : units.replacement);
    if (value === null) result = position < 0 ? result : result.without(position);
    else if (position < 0) result = result.withMember(name, merged(null, value, work));
    else result = result.withValueAt(position, merged(result.valueAt(position), value, work));
  }
  work.memory.hold(jsonCopyBytesOf(result, patch.size));
  return result;
}

const notAtRoot = new CommandError('ERR new objects must be created at the root');
const notStatic = new CommandError('ERR wrong static path');

/** NX only adds a value, and XX only replaces values. */
type SetCondition = 'nx' | 'xx' | null;

export const jsonSet = jsonCommand({
  name: 'json.set',
  syntax: 'key path value [condition(NX | XX)] [FPHA fpha-type(FP16 | BF16 | FP32 | FP64)]',
  arity: -4,
  access: 'grows',
  summary: 'Creates a JSON document, or sets the values at a path.',
  run(call, reply) {
    const { args, work } = call;
    const [, key, pathText, json] = args as [string, string, string, string];
    const { condition, floatType } = optionsOf(args);
    const root = rootForWrite(call, key);
    const parsed = work.memory.parse(json);
    const value = floatType === null ? parsed : withFloatArrays(parsed, floatType, work);
    const next = withValue(root, parsePath(pathText, work), value, condition, work);
    if (next === undefined) failIfRepeated(call);
    if (next === undefined) return reply.null();
    storeRoot(call, root, next, 'json.set');
    reply.ok();
  },
});

export const jsonMerge = jsonCommand({
  name: 'json.merge',
  syntax: 'key path value',
  arity: 4,
  access: 'grows',
  summary: 'Applies a JSON Merge Patch to the values at a path.',
  run(call, reply) {
    const { args, work } = call;
    const [, key, pathText, json] = args as [string, string, string, string];
    const root = rootForWrite(call, key);
    const patch = work.memory.parse(json);
    const path = parsePath(pathText, work);
    const matches = root === undefined ? [] : select(root, path.steps, work);
    const next =
      root === undefined || matches.length === 0
        ? withNewValue(root, path, patch, work)
        : changed(root, matches, (value) => merged(value, patch, work), work);
    if (next === undefined) failIfRepeated(call);
    if (next === undefined) return reply.null();
    storeRoot(call, root, next, 'json.merge');
    reply.ok();
  },
});

/** The root after JSON.SET. Undefined if the command has nothing to do. */
export function withValue(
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
  path: JsonPath,
  value: JsonNode,
  work: JsonWork,
): JsonNode | undefined {
  if (path.steps.length === 0) return value;
  const { parents, name } = newMemberAt(root, path, work);
  const parent = parents[0]?.value;
  if (root === undefined || !(parent instanceof JsonObject)) return undefined;
  work.charge(units.resizing);
  return changed(root, parents, () => parent.withMember(unshared(name), value), work);
}

/** The name that a path without matches would add, and its parent if that exists. */
export function newMemberAt(
  root: JsonNode | undefined,
  { steps }: JsonPath,
  work: JsonWork,
): { parents: Match[]; name: string } {
  if (root === undefined) throw notAtRoot;
  if (!steps.every(isStatic)) throw notStatic;
  const last = steps.at(-1)?.selectors[0];
  if (last?.kind !== 'name') throw indexOutOfBounds;
  if (!isUtf8(Buffer.from(last.name, 'latin1'))) throw notUtf8;
  return { parents: select(root, steps.slice(0, -1), work), name: last.name };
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
