import type { Choice, Grammar } from './choice.ts';

/** Ids from a small range, so that they collide, and sometimes invalid ones. */
function id(pick: Choice): string {
  const ms = String(pick.below(60));
  return pick.of(...[ms, `${ms}-1`, `${ms}-0`, `${ms}-3`, ms, `${ms}-1`, '0', pick.of('x', '')]);
}

/** Mostly above the existing ids. */
function newId(pick: Choice): string {
  if (pick.chance(0.1)) return pick.of('0-0', '60-18446744073709551615', 'x', '5-x', '-', '7-*');
  const ms = String(pick.below(61));
  return pick.of(`${ms}-*`, '60-*', '60-*', `${ms}-1`, `${ms}-0`, ms);
}

const from = (pick: Choice) => (pick.chance(0.5) ? '-' : pick.of(id(pick), `(${id(pick)}`));
const to = (pick: Choice) => (pick.chance(0.5) ? '+' : pick.of(id(pick), `(${id(pick)}`));

function fields(pick: Choice): string[] {
  return pick.chance(0.6)
    ? ['f', pick.value()]
    : pick.several(3, () => [pick.field(), pick.value()]);
}

function trimming(pick: Choice): string[] {
  const how = pick.of('~', '=', '');
  const strategy = pick.chance(0.5)
    ? ['MAXLEN', how, pick.of('0', '2', '5', '50', '150', 'x')]
    : ['MINID', how, id(pick)];
  const limit =
    how === '~' || pick.chance(0.05) ? pick.maybe('LIMIT', pick.of('0', '3', '200')) : [];
  return [...strategy, ...limit].filter((argument) => argument !== '');
}

const group = (pick: Choice) => pick.of('g', 'g', 'g', 'h', '', 'nosuch');

const consumers = ['alice', 'bob', 'c\xff'];

const consumer = (pick: Choice) => pick.of(...consumers);
const count = (pick: Choice) => pick.maybe('COUNT', pick.of('1', '2', '7', '100', '0', '-1'));

/** Either almost zero or very large, because idle times depend on the clock. */
const minIdle = (pick: Choice) => pick.of('0', '0', '0', '100000', '-1', 'x');

export const streamGrammar: Grammar = {
  group: 'stream',
  commands: {
    xadd: (pick) => [
      pick.key(),
      ...(pick.chance(0.2) ? ['NOMKSTREAM'] : []),
      ...(pick.chance(0.1) ? trimming(pick) : []),
      ...[newId(pick), ...fields(pick)],
    ],
    xlen: (pick) => [pick.key()],
    xrange: (pick) => [pick.key(), from(pick), to(pick), ...count(pick)],
    xrevrange: (pick) => [pick.key(), to(pick), from(pick), ...count(pick)],
    xdel: (pick) => [pick.key(), ...pick.several(3, () => [id(pick)])],
    xtrim: (pick) => [pick.key(), ...trimming(pick)],
    xsetid: (pick) => [
      ...[pick.key(), pick.of('60-900', id(pick))],
      ...pick.maybe('ENTRIESADDED', pick.of('3', '100', '-1', '9223372036854775807')),
      ...pick.maybe('MAXDELETEDID', id(pick)),
    ],
    xread: (pick) => {
      const keys = pick.several(2, () => [pick.key()]);
      return [...count(pick), 'STREAMS', ...keys, ...keys.map(() => pick.of(id(pick), '$'))];
    },
    xgroup: (pick) => {
      const key = pick.key();
      const name = group(pick);
      switch (pick.of('CREATE', 'CREATE', 'SETID', 'DESTROY', 'CREATECONSUMER', 'DELCONSUMER')) {
        case 'CREATE':
          return [
            ...['CREATE', key, name, pick.of('$', '0', id(pick)), ...pick.maybe('MKSTREAM')],
            ...pick.maybe('ENTRIESREAD', pick.of('0', '3', '-1', '-2')),
          ];
        case 'SETID':
          return [
            ...['SETID', key, name, pick.of('$', '0', id(pick))],
            ...pick.maybe('ENTRIESREAD', pick.of('0', '3', '-1', 'x')),
          ];
        case 'DESTROY':
          return ['DESTROY', key, name];
        case 'CREATECONSUMER':
          return ['CREATECONSUMER', key, name, consumer(pick)];
        default:
          return ['DELCONSUMER', key, name, consumer(pick)];
      }
    },
    xreadgroup: (pick) => {
      const keys = pick.chance(0.8) ? [pick.key()] : [pick.key(), pick.key()];
      return [
        ...['GROUP', group(pick), consumer(pick), ...count(pick), ...pick.maybe('NOACK')],
        ...['STREAMS', ...keys, ...keys.map(() => pick.of('>', '>', '>', '0', id(pick)))],
      ];
    },
    xack: (pick) => [pick.key(), group(pick), ...pick.several(4, () => [id(pick)])],
    xpending: (pick) => [
      ...[pick.key(), group(pick)],
      ...(pick.chance(0.2)
        ? []
        : [
            ...pick.maybe('IDLE', pick.of('0', '100000', 'x')),
            ...[from(pick), to(pick), pick.of('1', '5', '100', '0', '-1')],
            ...pick.maybe(pick.of(...consumers, 'nosuch')),
          ]),
    ],
    xclaim: (pick) => [
      ...[pick.key(), group(pick), consumer(pick), minIdle(pick)],
      ...pick.several(3, () => [id(pick)]),
      ...pick.maybe('IDLE', pick.of('0', '900000')),
      ...pick.maybe('RETRYCOUNT', pick.of('0', '5', '-1', '9223372036854770000')),
      ...pick.maybe('FORCE'),
      ...pick.maybe('JUSTID'),
      ...pick.maybe('LASTID', id(pick)),
      ...(pick.chance(0.1) ? ['TIME', pick.of('1000', '9999999999999')] : []),
    ],
    xautoclaim: (pick) => [
      ...[pick.key(), group(pick), consumer(pick), minIdle(pick), from(pick)],
      ...pick.maybe('COUNT', pick.of('1', '2', '50', '0')),
      ...pick.maybe('JUSTID'),
    ],
    xinfo: (pick) => {
      switch (pick.of('STREAM', 'FULL', 'GROUPS', 'CONSUMERS')) {
        case 'STREAM':
          return ['STREAM', pick.key()];
        case 'FULL':
          return ['STREAM', pick.key(), 'FULL', ...count(pick)];
        case 'GROUPS':
          return ['GROUPS', pick.key()];
        default:
          return ['CONSUMERS', pick.key(), group(pick)];
      }
    },
  },
  state: (key) => [
    ['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'],
    ['XINFO', 'STREAM', key],
  ],
};
