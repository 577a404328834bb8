import {
  estimateJson,
  jsonBytesBound,
  jsonBytesMax,
  JsonError,
  JsonValue,
  parseInt64,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { harmlessParsedBytes, refusalOfParsing } from '../limits/parsed-arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand, FreeMemory } from '../table/command.ts';
import { oneKey } from '../table/definition.ts';
import { JsonWork, units } from './json-work.ts';

/** One call of a JSON command. */
export interface JsonCall {
  readonly context: CommandContext;
  readonly db: Database;
  readonly args: readonly string[];
  readonly work: JsonWork;
}

type Described = 'name' | 'arity' | 'summary';

export interface JsonCommand
  extends Pick<DataCommand, Described>, Partial<Omit<DataCommand, Described | 'handler'>> {
  /** A command that `grows` a document is refused when the memory is full. */
  readonly access: 'reads' | 'changes' | 'grows';
  /** May also throw a `JsonError`. */
  run(call: JsonCall, reply: ReplySink): void;
}

const unitsPerArgumentByte = 10;

const flags = { reads: ['readonly'], changes: ['write'], grows: ['write', 'denyoom'] } as const;

/** Adds what all JSON commands have in common. */
export function jsonCommand({ access, run, ...info }: JsonCommand): DataCommand {
  return {
    flags: flags[access],
    group: 'json',
    categories: [access === 'reads' ? 'read' : 'write', 'slow', 'json'],
    keys: access === 'reads' ? oneKey('RO', 'access') : oneKey('RW', 'access', 'update'),
    since: '8.0.0',
    complexity: 'O(N) where N is the number of values that the path visits, plus the result.',
    revision: revision.second,
    // The handler counts its own work.
    work: 'constant',
    ...(access === 'grows' && { checkOnArrival }),
    ...info,
    handler(context, args, reply) {
      const work = new JsonWork(context);
      try {
        run({ context, db: context.db, args, work }, reply);
      } catch (error) {
        throw error instanceof JsonError ? new CommandError(error.message) : error;
      } finally {
        if (context.unpaidWork !== undefined) {
          const growthUnits = units.growth(work.memory.grownBytes);
          context.unpaidWork += work.used + parsingUnits(args) + growthUnits;
        }
      }
    },
  };
}

const pathOnlyAtSource = new CommandError(
  'ERR the path exists only on the source, as with json-auto-create-deep-paths',
);

/** Call it when a write finds no place. A server replicates only those that have had an effect. */
export function failIfRepeated({ context }: JsonCall): void {
  const isOfSource = context.isRepeating === true && context.isInScript !== true;
  if (isOfSource && context.keyspace.revision >= revision.seventh) throw pathOnlyAtSource;
}

function checkOnArrival(args: readonly string[], memory: FreeMemory, runsHere: boolean) {
  return runsHere ? refusalOfParsing(memory, parsedBytesOf(args)) : null;
}

function parsedBytesOf(args: readonly string[]): number {
  if (jsonBytesBound(args.reduce((sum, arg) => sum + arg.length, 0)) <= harmlessParsedBytes)
    return 0;
  return args.reduce((sum, arg) => sum + estimateJson(arg, jsonBytesMax - sum), 0);
}

/** A short text of JSON can make many values. The limit of size bounds this work. */
function parsingUnits(args: readonly string[]): number {
  return args.reduce((sum, arg) => sum + unitsPerArgumentByte * arg.length, 0);
}

export const missingKey = new CommandError(
  "ERR could not perform this operation on a key that doesn't exist",
);
export const missingPath = new CommandError('ERR Path does not exist');
export const indexOutOfBounds = new CommandError('ERR index out of bounds');

/** The error for a path of the older syntax that leads to no value of the right type. */
export function missingPathOr(problem: string): CommandError {
  return new CommandError(`${missingPath.message} or ${problem}`);
}

/** An index into an array. Far beyond any array, it need not be exact. */
export function indexArgument(text: string): number {
  const index = parseInt64(text);
  if (index === null) throw new CommandError("Couldn't parse as integer");
  return Number(index);
}

const wrongType = new CommandError('Existing key has wrong Redis type');

/** The root of the document at a key. Undefined if there is no key. Throws for another type. */
export function rootAt(call: JsonCall, key: string): JsonNode | undefined {
  return rootOf(call, call.db.lookup(key));
}

/** Works like {@link rootAt}, for a command that may call {@link storeRoot}. */
export function rootForWrite(call: JsonCall, key: string): JsonNode | undefined {
  return rootOf(call, call.db.peek(key));
}

/** Changes or creates the document of a command's first key, unless it exceeds a limit. */
export function storeRoot(
  { db, args, work }: JsonCall,
  former: JsonNode | undefined,
  root: JsonNode,
  event: string,
): void {
  const key = args[1] as string;
  work.memory.checkChange(key, former, root);
  putRoot(db, key, root, event);
}

/** Changes or creates a document that has passed `checkChange`. The key keeps its deadline. */
export function putRoot(db: Database, key: string, root: JsonNode, event: string): void {
  const document = db.lookupForWrite(key);
  if (document instanceof JsonValue) document.setRoot(root);
  else db.put(key, new JsonValue(root));
  db.notify('d', event, key);
}

function rootOf({ work }: JsonCall, value: ReadonlyValue | undefined): JsonNode | undefined {
  if (value === undefined) return undefined;
  if (!(value instanceof JsonValue)) throw wrongType;
  const { root } = value;
  work.memory.use(root);
  return root;
}
