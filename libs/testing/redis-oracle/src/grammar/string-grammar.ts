import type { Choice, Grammar } from './choice.ts';

export const stringGrammar: Grammar = {
  group: 'string',
  commands: {
    set: (pick) => [
      ...[pick.key(), pick.value(), ...pick.maybe(pick.of('NX', 'XX')), ...pick.maybe('GET')],
      ...(pick.chance(0.2) ? ['KEEPTTL'] : pick.chance(0.3) ? pick.expiry() : []),
    ],
    get: (pick) => [pick.key()],
    getdel: (pick) => [pick.key()],
    getset: (pick) => [pick.key(), pick.value()],
    getex: (pick) => [pick.key(), ...(pick.chance(0.3) ? ['PERSIST'] : pick.expiry())],
    setnx: (pick) => [pick.key(), pick.value()],
    setex: (pick) => [pick.key(), pick.seconds(), pick.value()],
    psetex: (pick) => [pick.key(), pick.milliseconds(), pick.value()],
    append: (pick) => [pick.key(), pick.value()],
    strlen: (pick) => [pick.key()],
    getrange: (pick) => [pick.key(), pick.offset(), pick.offset()],
    substr: (pick) => [pick.key(), pick.offset(), pick.offset()],
    setrange: (pick) => [pick.key(), pick.offset(), pick.value()],
    incr: (pick) => [pick.key()],
    decr: (pick) => [pick.key()],
    incrby: (pick) => [pick.key(), pick.integer()],
    decrby: (pick) => [pick.key(), pick.integer()],
    incrbyfloat: (pick) => [pick.key(), pick.float()],
    mget: (pick) => pick.several(4, () => [pick.key()]),
    mset: (pick) => pick.several(3, () => [pick.key(), pick.value()]),
    msetnx: (pick) => pick.several(2, () => [pick.key(), pick.value()]),
    lcs: (pick) => [pick.key(), pick.key(), ...pick.maybe(pick.of('LEN', 'IDX'))],
  },
  state: (key) => [['GET', key]],
};

/** The largest offset makes a string of several chunks. */
function bitOffset(pick: Choice): string {
  return pick.of('0', '7', '8', '63', '100', '1000', '149999', '-1', 'x', '4294967296');
}

function position(pick: Choice): string {
  return pick.of('0', '1', '7', '9', '2000', '-1', '-2', '-30', '9000', 'x');
}

const unit = (pick: Choice) => pick.of('BIT', 'BYTE', 'bit', 'wrong');

function fieldType(pick: Choice): string {
  return pick.of('i8', 'u8', 'u1', 'i1', 'i5', 'u16', 'u48', 'i49', 'u63', 'i64', 'u64', 'x');
}

function fieldOffset(pick: Choice): string {
  return pick.of('0', '3', '#0', '#1', '#3', '77', '100000', '#2000', '#x', '-1');
}

function fieldStep(pick: Choice): string[] {
  const field = () => [fieldType(pick), fieldOffset(pick)];
  switch (pick.of('get', 'set', 'set', 'incrby', 'incrby', 'overflow')) {
    case 'get':
      return ['GET', ...field()];
    case 'set':
      return ['set', ...field(), pick.integer()];
    case 'incrby':
      return ['INCRBY', ...field(), pick.integer()];
    default:
      return ['OVERFLOW', pick.of('WRAP', 'SAT', 'FAIL', 'sat', 'wrong')];
  }
}

export const bitmapGrammar: Grammar = {
  group: 'bitmap',
  commands: {
    setbit: (pick) => [pick.key(), bitOffset(pick), pick.of('0', '1', '1', '2')],
    getbit: (pick) => [pick.key(), bitOffset(pick)],
    bitcount: (pick) => [
      pick.key(),
      ...(pick.chance(0.7) ? [position(pick), position(pick), ...pick.maybe(unit(pick))] : []),
    ],
    bitpos: (pick) => [
      ...[pick.key(), pick.of('0', '1', '2')],
      ...(pick.chance(0.5) ? [position(pick)] : []),
      ...(pick.chance(0.5) ? [position(pick), ...pick.maybe(unit(pick))] : []),
    ],
    bitop: (pick) => [
      ...[pick.of('AND', 'or', 'XOR', 'NOT', 'wrong'), pick.key()],
      ...(pick.chance(0.4) ? [pick.key()] : pick.several(4, () => [pick.key()])),
    ],
    bitfield: (pick) => [pick.key(), ...pick.several(3, () => fieldStep(pick))],
    bitfield_ro: (pick) => [
      pick.key(),
      ...pick.several(3, () =>
        pick.chance(0.9) ? ['GET', fieldType(pick), fieldOffset(pick)] : fieldStep(pick),
      ),
    ],
  },
  state: (key) => [['GET', key]],
};

const element = (pick: Choice) => (pick.chance(0.3) ? pick.value() : `element:${pick.below(2000)}`);

/** Some elements, sometimes enough to make the encoding dense. */
function elements(pick: Choice): string[] {
  if (pick.chance(0.1)) return [];
  const count = pick.chance(0.1) ? 400 : 5;
  return Array.from({ length: count }, () => element(pick));
}

export const hyperloglogGrammar: Grammar = {
  group: 'hyperloglog',
  commands: {
    pfadd: (pick) => [pick.key(), ...elements(pick)],
    // At least two keys even when one argument is dropped, because Redis stores the count of a
    // single key.
    pfcount: (pick) => [pick.key(), pick.key(), ...pick.several(2, () => [pick.key()])],
    pfmerge: (pick) => pick.several(4, () => [pick.key()]),
    pfdebug: (pick) => [
      pick.of('DECODE', 'encoding', 'ENCODING', 'TODENSE', 'GETREG', 'nosuch'),
      pick.key(),
    ],
  },
  state: (key) => [['GET', key]],
};
