import type { Choice, Grammar } from './choice.ts';

const value = (pick: Choice) => pick.of('1', '1', '7', '', '0.5', 'hello', '\x00\xff\x55');
/** The first is the digest of `1`. */
const digest = (pick: Choice) => pick.of('65cd25028f98f158', '65CD25028F98F158', '0'.repeat(16));
const deadline = (pick: Choice) =>
  pick.chance(0.5) ? ['EXAT', pick.of('4102444800', '4200000000')] : ['PXAT', '4102444800123'];
const expiry = (pick: Choice) =>
  pick.chance(0.7) ? deadline(pick) : [pick.of('EX', 'px'), pick.of('5000000', '0', 'x')];
/** One to `max` items after their number. */
function counted(pick: Choice, max: number, make: () => string[]): string[] {
  const items = Array.from({ length: 1 + pick.below(max) }, make);
  return [String(items.length), ...items.flat()];
}

const fields = (pick: Choice) => ['FIELDS', ...counted(pick, 3, () => [pick.field()])];
const ofFields = (pick: Choice) => [pick.key(), ...fields(pick)];
const expire = (time: string) => (pick: Choice) => [
  pick.key(),
  time,
  ...pick.maybe(pick.of('NX', 'XX', 'GT', 'LT')),
  ...fields(pick),
];

function comparison(pick: Choice): string[] {
  return pick.chance(0.6)
    ? [pick.of('IFEQ', 'ifne'), value(pick)]
    : [pick.of('IFDEQ', 'IFDNE'), digest(pick)];
}

function increx(pick: Choice): string[] {
  const isFloat = pick.chance(0.3);
  const number = () => (isFloat ? pick.float() : pick.integer());
  return [
    pick.key(),
    ...(isFloat ? ['BYFLOAT', number()] : pick.maybe('BYINT', number())),
    ...[...pick.maybe('LBOUND', number()), ...pick.maybe('UBOUND', number())],
    ...pick.maybe('SATURATE'),
    ...(pick.chance(0.3) ? [...expiry(pick), ...pick.maybe('ENX')] : pick.maybe('PERSIST')),
  ];
}

function counting(pick: Choice): string[] {
  const keys = pick.several(3, () => [pick.key()]);
  const weights = keys.map(() => pick.of('1', '2.5', '-1', '0', 'inf'));
  return [String(keys.length), ...keys, ...pick.maybe('WEIGHTS', ...weights), 'AGGREGATE', 'COUNT'];
}

/** What Redis 7.4 and 8 have added outside streams, with calls that give it data to work on. */
export const redis8Grammar: Grammar = {
  group: 'later',
  commands: {
    set: (pick) => {
      const pair = [pick.key(), value(pick)];
      const compared = pick.chance(0.6) ? comparison(pick) : [];
      // Redis 8.8 accepts NX and XX after a comparison. Like 8.10, Kiwi refuses them anywhere.
      const options = pick.chance(0.1)
        ? [pick.of('NX', 'XX'), ...compared]
        : [...compared, ...pick.maybe(pick.of('GET', 'KEEPTTL'))];
      return [...pair, ...options, ...pick.maybe(...expiry(pick))];
    },
    delex: (pick) => [pick.key(), ...(pick.chance(0.5) ? comparison(pick) : [])],
    digest: (pick) => [pick.key()],
    msetex: (pick) => [
      ...counted(pick, 2, () => [pick.key(), value(pick)]),
      ...pick.maybe(pick.of('NX', 'XX')),
      ...pick.maybe('KEEPTTL'),
      ...pick.maybe(...expiry(pick)),
    ],
    increx,
    bitop: (pick) => [
      pick.of('DIFF', 'diff1', 'ANDOR', 'ONE'),
      pick.key(),
      ...pick.several(4, () => [pick.key()]),
    ],
    zadd: (pick) => [pick.key(), ...pick.several(3, () => [pick.of('1', '-2'), pick.field()])],
    zunion: (pick) => [...counting(pick), 'WITHSCORES'],
    zinter: (pick) => [...counting(pick), 'WITHSCORES'],
    zunionstore: (pick) => [pick.key(), ...counting(pick)],
    zinterstore: (pick) => [pick.key(), ...counting(pick)],
    del: (pick) => [pick.key(), pick.key(), pick.key()],
  },
  state: (key) => [
    ['GET', key],
    ['TTL', key],
    ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  ],
};

/** Deadlines of hash fields. */
export const fieldExpiryGrammar: Grammar = {
  group: 'hash',
  commands: {
    hsetex: (pick) => [
      ...[pick.key(), ...pick.maybe(pick.of('FNX', 'FXX'))],
      ...(pick.chance(0.5) ? deadline(pick) : pick.maybe('KEEPTTL')),
      ...['FIELDS', ...counted(pick, 3, () => [pick.field(), value(pick)])],
    ],
    hgetex: (pick) => [
      pick.key(),
      ...(pick.chance(0.5) ? deadline(pick) : pick.maybe('PERSIST')),
      ...fields(pick),
    ],
    // Two relative times would compare by the moments of their calls.
    hexpire: (pick) => [pick.key(), '5000', ...pick.maybe(pick.of('NX', 'XX')), ...fields(pick)],
    hpexpire: (pick) => [
      pick.key(),
      '7000000',
      ...pick.maybe(pick.of('NX', 'XX')),
      ...fields(pick),
    ],
    hexpireat: expire('4102444800'),
    hpexpireat: expire('4150000000123'),
    hgetdel: ofFields,
    hpersist: ofFields,
    httl: ofFields,
    hpttl: ofFields,
    hexpiretime: ofFields,
    hpexpiretime: ofFields,
  },
  state: (key) => [['HGETALL', key]],
};

/** Options and fields in any order, also repeated, cut off or with a wrong count. */
function scrambled(pick: Choice, width: number, options: readonly string[][]): string[] {
  const block = () => {
    const items = pick.several(2, () => [pick.field(), value(pick)].slice(0, width));
    const count = pick.chance(0.8) ? String(items.length / width) : pick.of('0', '1', '3', 'x');
    return ['FIELDS', count, ...items];
  };
  const some = () =>
    pick.chance(0.5)
      ? []
      : pick.several(2, () =>
          pick.chance(0.1) ? block() : (options[pick.below(options.length)] ?? []),
        );
  const words = [...some(), ...(pick.chance(0.9) ? block() : []), ...some()];
  return pick.chance(0.1) ? words.slice(0, -1 - pick.below(2)) : words;
}

const fieldTimes = [['EXAT', '4102444800'], ['PXAT', '1'], ['EX', '-1'], ['PX', 'x'], ['other']];
const conditions = [['NX'], ['xx'], ['GT'], ['LT'], ['other']];

/** The commands for deadlines of fields, with arguments that are often wrong. */
export const fieldArgumentsGrammar: Grammar = {
  group: 'fields',
  commands: {
    hsetex: (pick) => [
      pick.key(),
      ...scrambled(pick, 2, [...fieldTimes, ['FNX'], ['FXX'], ['KEEPTTL']]),
    ],
    hgetex: (pick) => [pick.key(), ...scrambled(pick, 1, [...fieldTimes, ['PERSIST']])],
    hexpireat: (pick) => [
      ...[pick.key(), pick.of('4102444800', '4200000000', '1', 'x')],
      ...scrambled(pick, 1, conditions),
    ],
    hset: (pick) => [pick.key(), ...pick.several(3, () => [pick.field(), value(pick)])],
  },
  state: (key) => [['HGETALL', key]],
};
