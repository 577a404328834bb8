import {
  appendJson,
  escapeJsonString,
  formatJson,
  JsonArray,
  jsonBytesMax,
  jsonBytesOf,
  JsonObject,
  JsonValue,
  NameSet,
  TextBuilder,
} from '@kiwi/datatypes';
import type { JsonLayout, JsonNode } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { harmlessBytes } from '../limits/reserving.ts';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { jsonCommand, missingPath, rootAt } from './json-command.ts';
import { bytes, bytesOfAll, checkReplyValues } from './json-memory.ts';
import type { JsonWork } from './json-work.ts';
import type { JsonPath, Match } from './path/json-path.ts';
import { parsePath } from './path/parse-path.ts';
import { select } from './path/select.ts';

const compact: JsonLayout = { indent: '', newline: '', space: '' };

export const jsonGet = jsonCommand({
  name: 'json.get',
  syntax: 'key [INDENT indent] [NEWLINE newline] [SPACE space] [path...]',
  arity: -2,
  access: 'reads',
  summary: 'Returns the values at one or more paths as JSON.',
  run(call, reply) {
    const { args, work, context } = call;
    const { texts, layout } = optionsOf(args);
    const paths = texts.map((text) => {
      const path = parsePath(text, work);
      work.memory.hold(bytes.path(text.length));
      return path;
    });
    const root = rootAt(call, args[1] as string);
    if (root === undefined) return reply.null();
    const isLegacy = paths.every((path) => path.isLegacy);
    const results = paths.map((path, i) => {
      const result = resultOf(root, path, isLegacy, work);
      checkNamesOperator(context, texts[i] as string, result);
      if (result === undefined) throw missingPath;
      return result;
    });
    const valueBytes = bytesOfAll(results);
    checkReplyValues(valueBytes);
    if (layout !== null || valueBytes > harmlessBytes) work.memory.limitToCapacity();
    const result = results.length === 1 ? (results[0] as JsonNode) : byPath(texts, results);
    reply.bulk(work.memory.writing((bytesMax) => formatJson(result, layout, bytesMax)));
  },
});

export const jsonMget = jsonCommand({
  name: 'json.mget',
  syntax: 'key... path',
  arity: -3,
  access: 'reads',
  keys: [{ type: 'range', first: 1, last: -2, step: 1, flags: ['RO', 'access'] }],
  summary: 'Returns the values at one path of several documents as JSON.',
  division: { width: 1, trailing: 1, reply: 'values' },
  run({ db, args, work, context }, reply) {
    const path = parsePath(args.at(-1) as string, work);
    const { memory } = work;
    const { replyBytesMax } = memory;
    let valueBytes = 0;
    // A result becomes text at once, so that its document can leave memory before the next loads.
    const texts = new TextBuilder();
    const lengths = args.slice(1, -1).map((key) => {
      const value = db.lookup(key);
      if (!(value instanceof JsonValue)) return null;
      const { root } = value;
      memory.use(root);
      const result = resultOf(root, path, path.isLegacy, work);
      memory.heldBytes = 0;
      checkNamesOperator(context, args.at(-1) as string, result);
      if (result === undefined || (valueBytes += jsonBytesOf(result)) > jsonBytesMax) return null;
      const start = texts.length;
      texts.bytesMax = Math.min(replyBytesMax, memory.limitToCapacity());
      memory.writing(() => appendJson(texts, result));
      return texts.length - start;
    });
    checkReplyValues(valueBytes);
    const text = texts.text();
    let at = 0;
    reply.array(lengths.length);
    for (const length of lengths) {
      reply.bulkOrNull(length === null ? null : text.slice(at, (at += length)));
    }
  },
});

const namesOperator = new CommandError(
  "ERR Kiwi lacks the operator ~ of JSONPath. Use JSON.OBJKEYS, or ['name~'] for such a member",
);

/** In Redis 8.10, a path that ends with `~` lists member names. An empty result would mislead. */
function checkNamesOperator({ keyspace }: CommandContext, path: string, result?: JsonNode): void {
  const isEmpty = path.startsWith('$') && result instanceof JsonArray && result.length === 0;
  if (isEmpty && path.endsWith('~') && keyspace.revision >= revision.seventh) throw namesOperator;
}

/** An array of all matches, or the first match for the older syntax. */
function resultOf(root: JsonNode, { steps }: JsonPath, isLegacy: boolean, work: JsonWork) {
  const matches = select(root, steps, work);
  return isLegacy
    ? matches[0]?.value
    : JsonArray.from(matches.length, (i) => (matches[i] as Match).value);
}

function byPath(texts: readonly string[], results: readonly JsonNode[]): JsonObject {
  const seen = new NameSet();
  return JsonObject.of(
    texts.flatMap((text, i) => {
      if (seen.has(text)) return [];
      seen.add(text);
      return [escapeJsonString(text), results[i] as JsonNode];
    }),
  );
}

function optionsOf(args: readonly string[]): { texts: string[]; layout: JsonLayout | null } {
  const texts: string[] = [];
  let layout: JsonLayout | null = null;
  for (let i = 2; i < args.length; i++) {
    const text = args[i] as string;
    const word = text.startsWith('$') ? '' : text.toLowerCase();
    if (word === 'indent' || word === 'newline' || word === 'space') {
      const value = args[++i];
      if (value === undefined) throw wrongArgumentCount('json.get');
      layout = Object.assign({}, layout ?? compact, { [word]: value });
    } else if (word === 'format' && i + 1 < args.length) {
      if (args[++i]?.toLowerCase() !== 'string') throw new CommandError('ERR wrong reply format');
      // Clients of the first RedisJSON send NOESCAPE, which is how strings are always written.
    } else if (word !== 'noescape') texts.push(text);
  }
  return { texts: texts.length === 0 ? ['.'] : texts, layout };
}
