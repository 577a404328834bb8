import { CommandError, integerArgument } from '@kiwi/commands';
import { clientFlags } from '../../session/client-line.ts';
import type { Session } from '../../session/session.ts';

type Filter = (candidate: Session) => boolean;

/** The client that sent the command. It may be connected to another process. */
export type Asker = Pick<Session, 'id' | 'address' | 'context'>;

/**
 * Makes a filter from the values of an option.
 * @param option its name in upper case, with `NOT-` if the client wrote that
 * @throws CommandError
 */
type FilterParser = (values: readonly [string, ...string[]], option: string, by: Asker) => Filter;

const syntaxError = new CommandError('ERR syntax error');
const idPattern = /^\d{1,15}$/;
/** The flags that Redis and Valkey have. Some of them never occur in Kiwi. */
const flagsPattern = /^[OSMPxbtRBdcuAUreTIiEN]*$/;

const equals =
  (propertyOf: (candidate: Session) => string): FilterParser =>
  ([value]) =>
  (candidate) =>
    propertyOf(candidate) === value;

const atLeastSecondsSince =
  (timeOf: (candidate: Session) => number): FilterParser =>
  ([value], option, { context }) => {
    const name = option.toLowerCase();
    const seconds = Number(integerArgument(value, notAnInteger(name)));
    if (seconds < 1) throw new CommandError(`ERR ${name} should be greater than 0`);
    return (candidate) => context.clock.wallClock() - timeOf(candidate) >= seconds * 1000;
  };

/** Each of these also exists with `NOT-` before its name. */
const negatable: Readonly<Record<string, FilterParser>> = {
  ID(values) {
    if (values.some((id) => !idPattern.test(id) || Number(id) < 1)) {
      throw new CommandError('ERR client-id should be greater than 0');
    }
    const ids = new Set(values.map(Number));
    return ({ id }) => ids.has(id);
  },
  TYPE([value]) {
    if (!/^(?:normal|master|primary|replica|slave|pubsub)$/i.test(value)) {
      throw new CommandError(`ERR Unknown client type '${value}'`);
    }
    const type = value.toLowerCase().replace('slave', 'replica');
    return (candidate) => typeOf(candidate) === type;
  },
  USER([name], _, { context }) {
    if (context.access.find(name) === undefined) {
      throw new CommandError(`ERR No such user '${name}'`);
    }
    return ({ access }) => access.user.name === name;
  },
  DB([value], option, { context }) {
    const index = Number(integerArgument(value, notAnInteger(option)));
    const last = context.keyspace.databases.length - 1;
    if (index < 0 || index > last) {
      throw new CommandError(`ERR ${option} number should be between 0 and ${last}`);
    }
    return ({ db }) => db === index;
  },
  FLAGS([value], option) {
    if (!flagsPattern.test(value)) throw unknownIn(option, value);
    const flags = [...new Set(value)];
    return (candidate) => flags.every((flag) => clientFlags(candidate).includes(flag));
  },
  CAPA([value], option) {
    if (!/^r*$/.test(value)) throw unknownIn(option, value);
    return ({ attributes }) => value === '' || attributes.followsRedirects;
  },
  ADDR: equals(({ address }) => address),
  LADDR: equals(({ localAddress }) => localAddress),
  IP: equals(({ address }) => address.replace(/^\[|\]?:\d+$/g, '')),
  NAME: equals(({ attributes }) => attributes.name),
  'LIB-NAME': equals(({ attributes }) => attributes.libraryName),
  'LIB-VER': equals(({ attributes }) => attributes.libraryVersion),
};

const parsers = new Map<string, FilterParser>([
  ...Object.entries(negatable),
  ...Object.entries(negatable).map(([name, parse]) => [`NOT-${name}`, negated(parse)] as const),
  ['MAXAGE', atLeastSecondsSince(({ createdMs }) => createdMs)],
  ['IDLE', atLeastSecondsSince(({ traffic }) => traffic.lastInputMs)],
  [
    'SKIPME',
    ([value], _, by) => {
      if (!/^(?:yes|no)$/i.test(value)) throw syntaxError;
      const skips = value.toLowerCase() === 'yes';
      return (candidate) => !skips || candidate.id !== by.id;
    },
  ],
]);

/** The filters that Valkey has added to both commands, in the notation of `parseSyntax`. */
export const newerFilters = [
  'NAME name',
  'IDLE idle:integer',
  'FLAGS flags',
  'LIB-NAME lib-name',
  'LIB-VER lib-ver',
  'DB db:integer',
  'CAPA capa',
  'IP ip',
  'NOT-ID not-id:integer...',
  'NOT-DB not-db:integer',
  ...'TYPE USER ADDR LADDR NAME FLAGS LIB-NAME LIB-VER CAPA IP'
    .split(' ')
    .map((name) => `NOT-${name} not-${name.toLowerCase()}`),
].map((filter) => `[${filter}@9.0.0]`);

export function isFilterName(word: string): boolean {
  return parsers.has(word.toUpperCase());
}

/**
 * The clients of this node that match all filters of CLIENT LIST or CLIENT KILL.
 * @throws CommandError
 */
export function matchingClients(by: Asker, words: readonly string[]): Session[] {
  const filters = new Map<string, Filter>();
  for (const [option, values, parse] of optionsIn(words)) {
    filters.set(option, parse(values, option, by));
  }
  const all = [...filters.values()];
  const own = [...by.context.sessions].filter(({ isBorrowed }) => !isBorrowed);
  return own.filter((one) => all.every((matches) => matches(one)));
}

/** The only ids that these valid filters can match, or undefined if they can match any. */
export function idsIn(words: readonly string[]): number[] | undefined {
  return [...optionsIn(words)].findLast(([option]) => option === 'ID')?.[1].map(Number);
}

/** The last of repeated filters counts. */
function* optionsIn(
  words: readonly string[],
): Generator<[option: string, values: [string, ...string[]], parse: FilterParser]> {
  for (let i = 0; i < words.length;) {
    const option = (words[i++] as string).toUpperCase();
    const parse = parsers.get(option);
    const first = words[i++];
    if (parse === undefined || first === undefined) throw syntaxError;
    const values: [string, ...string[]] = [first];
    const takesSeveral = option === 'ID' || option === 'NOT-ID';
    while (takesSeveral && idPattern.test(words[i] ?? '')) values.push(words[i++] as string);
    yield [option, values, parse];
  }
}

function negated(parse: FilterParser): FilterParser {
  return (values, option, by) => {
    const matches = parse(values, option, by);
    return (candidate) => !matches(candidate);
  };
}

/** No client is a master, because a followed Redis is no client. */
function typeOf({ isReplica, subscriptions }: Session): string {
  if (isReplica) return 'replica';
  return subscriptions.isActive ? 'pubsub' : 'normal';
}

function notAnInteger(name: string): CommandError {
  return new CommandError(`ERR ${name} is not an integer or out of range`);
}

function unknownIn(option: string, value: string): CommandError {
  const what = option.replace('NOT-', '').toLowerCase();
  const filter = option.startsWith('NOT-') ? option : 'provided';
  return new CommandError(`ERR Unknown ${what} found in the ${filter} filter: ${value}`);
}
