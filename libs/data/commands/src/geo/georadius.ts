import type { Position } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { perElement } from '../limits/work.ts';
import { sortedSetAt } from '../sorted-set/sorted-set-at.ts';
import type { KeySpec } from '../table/command-info.ts';
import type { CommandHandler, Work } from '../table/command.ts';
import { geoCommand, keyAt, oneKey } from '../table/definition.ts';
import { positionArgument, radiusArgument } from './geo-arguments.ts';
import type { Radius } from './geo-arguments.ts';
import { positionOfMember, searchRequest } from './search-request.ts';
import type { SearchForm } from './search-request.ts';
import { answerSearch } from './search.ts';

const sources = keyAt(1, 'RO', 'access');

function target(keyword: string, startFrom: number): KeySpec {
  const flags = ['OW', 'update'] as const;
  const options = { from: startFrom, values: { STORE: 1, STOREDIST: 1 } };
  return { type: 'keyword', keyword, startFrom, options, last: 0, step: 1, limit: 0, flags };
}

const unit = 'unit(M | KM | FT | MI)';

function options(anySince: string, isStoring: boolean): string {
  const count = `[count-block{COUNT count:integer [ANY${anySince}]}] [order(ASC | DESC)]`;
  const store = isStoring ? ' [store(STORE storekey=key#1 | STOREDIST storedistkey=key#2)]' : '';
  return `[WITHCOORD] [WITHDIST] [WITHHASH] ${count}${store}`;
}

const complexity =
  'O(N + log M) where N is the number of elements in the cells around the circle and M that of all elements.';
const stores = 'Returns or stores';

function byPosition(mayStore: boolean): CommandHandler {
  return (context, args, reply) => {
    const set = sortedSetAt(context.db, args[1] as string);
    const center = positionArgument(args[2], args[3]);
    const radius = radiusArgument(args[4], args[5]);
    const form = { isSearch: false, mayStore, target: null, center, radius };
    answerSearch(context, set, searchRequest(set, args, 6, form), reply);
  };
}

function byMember(mayStore: boolean): CommandHandler {
  return (context, args, reply) => {
    const set = sortedSetAt(context.db, args[1] as string);
    let center: Position | null = null;
    let radius: Radius | null = null;
    // As in Redis, member and radius are not checked when the key does not exist.
    if (set !== undefined) {
      center = positionOfMember(set, args[2] as string);
      radius = radiusArgument(args[3], args[4]);
    }
    const form = { isSearch: false, mayStore, target: null, center, radius };
    answerSearch(context, set, searchRequest(set, args, 5, form), reply);
  };
}

const withUnits = ['7.0.0', 'Accepts units in upper case.'] as const;
const withAny = ['6.2.0', 'Accepts ANY.'] as const;

const writing = {
  flags: ['write', 'denyoom', 'movablekeys'],
  complexity,
  work: perElement(40),
} as const;

const reading = {
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  complexity,
  work: perElement(20),
} as const;

export const georadius = geoCommand({
  ...writing,
  name: 'georadius',
  syntax: `key longitude:double latitude:double radius:double ${unit} ${options('@6.2.0', true)}`,
  history: [withAny, withUnits],
  deprecated: { since: '6.2.0', replacedBy: 'GEOSEARCH or GEOSEARCHSTORE with BYRADIUS' },
  arity: -6,
  keys: [sources, target('STORE', 6), target('STOREDIST', 6)],
  since: '3.2.0',
  summary: `${stores} the members within a distance of a position.`,
  handler: byPosition(true),
});

export const georadiusRo = geoCommand({
  ...reading,
  name: 'georadius_ro',
  syntax: `key longitude:double latitude:double radius:double ${unit} ${options('@6.2.0', false)}`,
  history: [withAny],
  deprecated: { since: '6.2.0', replacedBy: 'GEOSEARCH with BYRADIUS' },
  arity: -6,
  since: '3.2.10',
  summary: 'Returns the members within a distance of a position.',
  handler: byPosition(false),
});

export const georadiusbymember = geoCommand({
  ...writing,
  name: 'georadiusbymember',
  syntax: `key member radius:double ${unit} ${options('', true)}`,
  history: [withUnits],
  deprecated: {
    since: '6.2.0',
    replacedBy: 'GEOSEARCH or GEOSEARCHSTORE with BYRADIUS and FROMMEMBER',
  },
  arity: -5,
  keys: [sources, target('STORE', 5), target('STOREDIST', 5)],
  since: '3.2.0',
  summary: `${stores} the members within a distance of another one.`,
  handler: byMember(true),
});

export const georadiusbymemberRo = geoCommand({
  ...reading,
  name: 'georadiusbymember_ro',
  syntax: `key member radius:double ${unit} ${options('', false)}`,
  deprecated: { since: '6.2.0', replacedBy: 'GEOSEARCH with BYRADIUS and FROMMEMBER' },
  arity: -5,
  since: '3.2.10',
  summary: 'Returns the members within a distance of another one.',
  handler: byMember(false),
});

const shape =
  '[from(FROMMEMBER member | FROMLONLAT fromlonlat{longitude:double latitude:double})] ' +
  'by(circle{BYRADIUS radius:double unit(M | KM | FT | MI)} | box{BYBOX width:double height:double unit(M | KM | FT | MI)} ' +
  '| polygon{BYPOLYGON num-vertices:integer vertices{longitude:double latitude:double}...}@9.0.0) ' +
  '[order(ASC | DESC)] [count-block{COUNT count:integer [ANY]}]';

const common = {
  since: '6.2.0',
  history: [
    ['7.0.0', 'Accepts units in upper case.'],
    ['9.0.0', 'Accepts BYPOLYGON.'],
  ],
  complexity:
    'O(N + log M) where N is the number of elements in the cells around the shape and M that of all elements.',
} as const;

const formOf = (target: string | null): SearchForm => ({ isSearch: true, mayStore: false, target });

/** @param first the position of the first option */
function revisionFrom(first: number) {
  const isPolygon = (word: string, i: number, args: readonly string[]) =>
    i >= first && /^bypolygon$/i.test(word) && !/^frommember$/i.test(args[i - 1] ?? '');
  return (args: readonly string[]) => (args.some(isPolygon) ? revision.second : revision.first);
}

/** A search by position. A polygon adds a test of each member against each edge. */
const searchWork =
  (units: number): Work =>
  (context, args, command) => {
    const isPolygon = args.some((arg) => /^bypolygon$/i.test(arg));
    return perElement(units + (isPolygon ? args.length / 4 : 0))(context, args, command);
  };

export const geosearch = geoCommand({
  ...common,
  name: 'geosearch',
  syntax: `key ${shape} [WITHCOORD] [WITHDIST] [WITHHASH]`,
  arity: -7,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  summary: 'Returns the members within a circle, a rectangle or a polygon.',
  revisionOf: revisionFrom(2),
  work: searchWork(20),
  handler: (context, args, reply) => {
    const set = sortedSetAt(context.db, args[1] as string);
    answerSearch(context, set, searchRequest(set, args, 2, formOf(null)), reply);
  },
});

export const geosearchstore = geoCommand({
  ...common,
  name: 'geosearchstore',
  syntax: `destination#0 source#1 ${shape} [STOREDIST]`,
  arity: -8,
  flags: ['write', 'denyoom'],
  keys: [keyAt(1, 'OW', 'update'), keyAt(2, 'RO', 'access')],
  summary: 'Stores the members within a circle, a rectangle or a polygon.',
  revisionOf: revisionFrom(3),
  work: searchWork(40),
  handler: (context, args, reply) => {
    const [, target = '', source = ''] = args;
    const set = sortedSetAt(context.db, source);
    answerSearch(context, set, searchRequest(set, args, 3, formOf(target)), reply);
  },
});
