import { onceArguments } from '@kiwi/state-machine';
import type { KiwiStateMachine } from '@kiwi/state-machine';

/** State of one kind, large enough that the noise of the heap does not matter. */
export interface Shape {
  readonly count: number;
  /** The commands for each number below `count`. Blanks separate their arguments. */
  readonly linesOf: (i: number) => readonly string[];
  /** Whether its estimate includes buffers outside the heap, which then count as real too. */
  readonly hasBuffers?: boolean;
  /** Whether writing it fills a cache with a limit of its own, so that only a restart shows it. */
  readonly fillsCache?: boolean;
  /** Whether the data are on disk, with a budget that can cache them all. */
  readonly hasBudget?: boolean;
  /** Adds state that no command of a client makes. */
  readonly add?: (machine: KiwiStateMachine) => void;
}

const shape = (count: number, linesOf: Shape['linesOf']): Shape => ({ count, linesOf });
const range = (count: number, make: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => make(i));
/** Distinct texts, whose order is not that of their numbers. */
const text = (i: number, bytes = 12) => String((i * 7919) % 1_000_003).padEnd(bytes, 'x');

/** The `size` elements from the number `first` on, as commands need them. */
class Elements {
  readonly size: number;
  readonly #first: number;

  constructor(first: number, size: number) {
    this.#first = first;
    this.size = size;
  }

  lines(make: (i: number) => string): string[] {
    return range(this.size, (i) => make(this.#first + i));
  }

  words(make: (i: number) => string = text, separator = ' '): string {
    return this.lines(make).join(separator);
  }

  /** All but every third element. Tables and arrays keep their room down to about that share. */
  most(make: (i: number) => string = text): string {
    return this.lines(make)
      .filter((_, i) => i % 3 > 0)
      .join(' ');
  }
}

type Step = (key: string, elements: Elements) => readonly string[];

const elementsPerCommand = 1000;
const keysMax = 600;

/** A shape for each of the sizes of a key, and one with all elements in one key. */
function type(name: string, total: number, sizes: readonly number[], ...steps: readonly Step[]) {
  const shapes = [...sizes, total].map((size): [string, Shape] => {
    const length = Math.min(size, elementsPerCommand);
    const pieces = Math.ceil(size / length);
    const keys = Math.min(keysMax, Math.ceil(total / size));
    // The keys share a slot, so that the estimate of slots cannot hide an error.
    const linesOf = (i: number) =>
      steps.flatMap((step) =>
        range(pieces, String).flatMap((_, piece) =>
          step(`{k}${i}`, new Elements(i * size + piece * length, length)),
        ),
      );
    return [`${name}: ${keys} of ${size}`, shape(keys, linesOf)];
  });
  return Object.fromEntries(shapes);
}

const id = (i: number) => `${1_800_000_000_000 + i}-0`;
const long = (i: number) => text(i, 300);

const hset: Step = (k, e) => [`HSET ${k} ${e.words((i) => `${text(i)} ${text(i, 20)}`)}`];
const hexpire: Step = (k, e) => [`HEXPIRE ${k} 9999 FIELDS ${e.size} ${e.words()}`];
const hdel: Step = (k, e) => [`HDEL ${k} ${e.most()}`];
const rpush: Step = (k, e) => [`RPUSH ${k} ${e.words()}`];
const sadd: Step = (k, e) => [`SADD ${k} ${e.words()}`];
const zadd: Step = (k, e) => [`ZADD ${k} ${e.words((i) => `${text(i, 0)} ${text(i)}`)}`];
const xadd: Step = (k, e) => e.lines((i) => `XADD ${k} ${id(i)} field ${text(i)}`);
/** This makes one group, however many pieces a key has. */
const group: Step = (k) => [`XGROUP CREATE ${k} g 0 MKSTREAM`];
const deliver: Step = (k, e) => [`XREADGROUP GROUP g c COUNT ${e.size} STREAMS ${k} >`];
const jsonArray = (name: string, total: number, size: number, make: (i: number) => string) =>
  type(`JSON ${name}`, total, [size], (k, e) => [
    `JSON.SET ${k} $ [] NX`,
    `JSON.ARRAPPEND ${k} $ ${e.words(make)}`,
  ]);

/** A node must hold about as many of these as release 1.0. */
export const plainShapes: Readonly<Record<string, Shape>> = {
  'short strings': shape(4000, (i) => [`SET k${i} ${text(i)}`]),
  'long strings': shape(100, (i) => [`SET k${i} ${text(i, 20_000)}`]),
  'small hashes': shape(4000, (i) => hset(`k${i}`, new Elements(i, 4))),
  ...type('hashes', 17_500, [129, 520], hset),
  'hashes with a long value': shape(100, (i) => [`HSET k${i} f ${text(i, 20_000)}`]),
};

const bufferShapes = {
  'appended strings': shape(300, (i) => range(3, () => `APPEND {k}${i} ${text(i, 9000)}`)),
  'sparse bitmaps': shape(200, (i) => [`SETBIT {k}${i} 100000000 1`]),
  'one bitmap': shape(2000, (i) => [`SETBIT k ${i * 70_000} 1`]),
  ...type('sets', 20_000, [130], sadd),
  ...type('sets that shrank', 20_000, [400], sadd, (k, e) => [`SREM ${k} ${e.most()}`]),
  ...type('sets of integers', 20_000, [520], (k, e) => [`SADD ${k} ${e.words(String)}`]),
  ...type('sets of long members', 5000, [30], (k, e) => [`SADD ${k} ${e.words(long)}`]),
  ...type('Bloom filters', 40_000, [1, 400], (k, e) => [`BF.MADD ${k} ${e.words()}`]),
  'dictionaries of one suggestion': shape(10_000, (i) => [`FT.SUGADD {k}${i} Word${i} 1.5`]),
  'a large dictionary of suggestions': shape(60_000, (i) => [
    `FT.SUGADD {k} Word${(i * 7919) % 60_000} 1.5 PAYLOAD p${i}`,
  ]),
  'large Bloom filters': shape(100, (i) => [`BF.INSERT {k}${i} CAPACITY 20000 ITEMS a b c`]),
};

const forwarded = (sender: number, sequence: number, ...call: string[]) => {
  const ticket = { sender: text(sender, 24), sequence, firstAwaited: 0, isRetry: false };
  return onceArguments({
    ticket,
    serialSeen: 0,
    protocol: 2,
    calls: [call],
    transaction: null,
  }).join(' ');
};
const taken = (count: number, size: number) =>
  shape(count, (i) => [
    ...rpush('list', new Elements(i * size, size)),
    `KIWI.BLOCK ${i} ${text(i, 24)} 0 1`,
    `BLMPOP 0 1 list LEFT COUNT ${size}`,
  ]);
/** Tabs stand for blanks. */
const libraries = (count: number, size: number): Shape => ({
  ...shape(count, (i) => [
    `FUNCTION LOAD #!lua\tname=l${i}\nlocal\tf=function()end\tfor\tj=1,${size}\tdo\t` +
      `redis.register_function{function_name='F${i}_'..j,callback=f,description='${long(i)}'}end`,
  ]),
  hasBuffers: true,
});

const inMemory: Readonly<Record<string, Shape>> = {
  ...plainShapes,
  ...Object.fromEntries(
    Object.entries(bufferShapes).map(([name, one]) => [name, { ...one, hasBuffers: true }]),
  ),
  HyperLogLogs: shape(4000, (i) => [`PFADD k${i} a b`]),
  'keys with deadlines': shape(4000, (i) => [`SET k${i} ${i} EX 9999`]),
  'long keys': shape(2000, (i) => [`SET {k}${long(i)} 1`]),

  ...type('hashes that shrank', 20_000, [400], hset, hdel),
  ...type('hashes with new fields for old', 5000, [250], hset, (k, e) =>
    e.lines(text).flatMap((name) => [`HDEL ${k} ${name}`, `HSET ${k} ${name}y 1`]),
  ),
  ...type('hashes with deadlines', 5000, [1, 4, 17, 140], hset, hexpire),
  ...type('hashes with deadlines that shrank', 9000, [30], hset, hexpire, hdel),
  ...type('hashes with deadlines of long names', 4000, [1], (k, e) => [
    `HSET ${k} ${e.words((i) => `${long(i)} 1`)}`,
    `HGETEX ${k} EX 9999 FIELDS ${e.size} ${e.words(long)}`,
  ]),
  'hashes that lost a long value': shape(1000, (i) => [
    `HSETEX {k}${i} EX 9999 FIELDS 2 ${text(i)} 1 ${text(i, 200)} ${text(i, 1000)}`,
    `HDEL {k}${i} ${text(i, 200)}`,
  ]),

  ...type('lists', 40_000, [130, 300], rpush),
  ...type('lists that shrank', 40_000, [260], rpush, (k) => [`LTRIM ${k} 70 -70`]),
  ...type('lists of long elements', 300, [1], (k, e) => [
    `RPUSH ${k} ${e.words((i) => text(i, 9000))}`,
  ]),

  ...type('sorted sets', 9000, [140, 520], zadd),
  ...type('sorted sets that shrank', 20_000, [400], zadd, (k, e) => [`ZREM ${k} ${e.most()}`]),
  ...type('sorted sets of long members', 4000, [1], (k, e) => [
    `ZADD ${k} ${e.words((i) => `${i}.5 ${long(i)}`)}`,
  ]),
  ...type('places', 9000, [140], (k, e) => [
    `GEOADD ${k} ${e.words((i) => `${i % 179} ${i % 83} ${text(i)}`)}`,
  ]),

  ...type('streams', 20_000, [1, 8, 101], xadd),
  'trimmed streams': shape(300, (i) => [
    ...xadd(`{k}${i}`, new Elements(0, 80)),
    `XTRIM {k}${i} MAXLEN 2`,
  ]),
  ...type('streams with many names', 500, [1], (k, e) =>
    e.lines((i) => `XADD ${k} * ${new Elements(i, 30).words((j) => `${text(j, 80)} 1`)}`),
  ),
  ...type('groups', 500, [1], (k, e) => e.lines((i) => `XGROUP CREATE ${k} ${text(i)} 0 MKSTREAM`)),
  ...type('consumers', 1000, [1], group, (k, e) =>
    e.lines((i) => `XGROUP CREATECONSUMER ${k} g ${text(i)}`),
  ),
  ...type('consumers with an entry', 1000, [], xadd, group, (k, e) =>
    e.lines((i) => `XREADGROUP GROUP g ${text(i)} COUNT 1 STREAMS ${k} >`),
  ),
  ...type('pending entries', 6000, [1, 20, 150], xadd, group, deliver),
  ...type('pending entries that shrank', 6000, [], xadd, group, deliver, (k, e) => [
    `XACK ${k} g ${e.most(id)}`,
  ]),
  ...type('acknowledged entries', 6000, [30], xadd, group, deliver, (k, e) => [
    `XACK ${k} g ${e.words(id)}`,
  ]),
  ...type('released entries', 6000, [1], xadd, group, (k, e) => [
    `XNACK ${k} g FAIL IDS ${e.size} ${e.words(id)} FORCE`,
  ]),
  ...type('producers', 1500, [1], (k, e) => e.lines((i) => `XADD ${k} IDMP ${text(i)} m * f v`)),
  ...type('records of producers', 3000, [70], (k, e) =>
    e.lines((i) => `XADD ${k} IDMPAUTO p${Math.floor(i / 70)} * f ${i}`),
  ),

  ...jsonArray('integers', 50_000, 2000, String),
  ...jsonArray('floats', 20_000, 700, (i) => `${i}.${i % 2}`),
  ...jsonArray('embeddings', 40_000, 1536, (i) => `${(i + 0.3) / 7}`),
  ...jsonArray('single floats', 60_000, 1536, (i) => `${i}.5`),
  ...jsonArray('strings', 15_000, 400, (i) => `"${text(i, 20)}"`),
  ...jsonArray('long strings', 400, 4, (i) => `"${text(i, 5000)}"`),
  ...jsonArray('objects', 2000, 60, (i) => `{"name":"${text(i)}","tags":[${i},null]}`),
  ...type('JSON members', 3000, [200], (k, e) => [
    `JSON.SET ${k} $ {} NX`,
    ...e.lines((i) => `JSON.SET ${k} $.m${text(i)} {"n":${i}}`),
  ]),
  'JSON that shrank': shape(60, (i) => [
    `JSON.SET {k}${i} $ {"a":"${text(i, 20_000)}","b":"${text(i, 20_000)}"}`,
    `JSON.DEL {k}${i} $.a`,
  ]),

  'a feed': shape(6000, (i) => [i === 0 ? 'FEED CREATE f' : `SET k ${text(i, 500)}`]),
  scripts: { ...shape(2000, (i) => [`SCRIPT LOAD return'${text(i)}'`]), fillsCache: true },
  'evaluated scripts': {
    ...shape(400, (i) => [`EVAL return'${text(i, 4000)}' 0`]),
    fillsCache: true,
  },
  users: shape(1000, (i) => [`ACL SETUSER u${i}`]),
  'users with rules': shape(300, (i) => [
    `ACL SETUSER u${i} on #${'a'.repeat(64)} +@read -get +config|get &c${i} ~k${i}* (+set ~a*)`,
  ]),
  'users with many patterns': shape(100, (i) => [
    `ACL SETUSER u${i} ${new Elements(100 * i, 100).words((j) => `~${text(j)}*`)}`,
  ]),
  watchers: shape(1000, (i) => [`KIWI.WATCH ${i} ${text(i)}`]),
  'watched keys': shape(2000, (i) => [`KIWI.WATCH 1 ${text(i)}`]),
  waiters: shape(1000, (i) => [`KIWI.BLOCK ${i}`, `BLPOP ${text(i)} 0`]),
  'waiting consumers': shape(1000, (i) => [
    `XGROUP CREATE ${text(i)} g $ MKSTREAM`,
    `KIWI.BLOCK ${i}`,
    `XREADGROUP GROUP g c BLOCK 0 CLAIM 1000 STREAMS ${text(i)} >`,
  ]),
  'awaited keys': shape(1, () => ['KIWI.BLOCK 1', `BLPOP ${new Elements(0, 5000).words()} 0`]),
  'receipts of many senders': shape(2500, (i) => [forwarded(i, 1, 'INCR', 'k')]),
  'receipts of one sender': shape(5000, (i) => [forwarded(0, i + 1, 'GETSET', 'k', text(i))]),
  'receipts with arrays': shape(500, (i) => [
    ...rpush('list', new Elements(30 * i, 30)),
    forwarded(0, i + 1, 'LPOP', 'list', '30'),
  ]),
  'taken elements': taken(1100, 1),
  'taken ranges': taken(100, 100),
  libraries: libraries(100, 1),
  functions: libraries(10, 600),
  uploads: {
    ...shape(0, () => []),
    hasBuffers: true,
    add: ({ uploads }) => {
      for (let i = 0; i < 4; i++)
        uploads.add({ node: 2, incarnation: 1 }, i, 2 ** 21, 0, Buffer.alloc(9));
    },
  },
};

/** These cover values that move as a whole, that are indexed, and that load leaf by leaf. */
const alsoOnDisk =
  /^(short strings|a feed|(hashes|hashes with deadlines|sets|sorted sets|lists|streams|pending entries|JSON objects):)/;

export const shapes: Readonly<Record<string, Shape>> = {
  ...inMemory,
  ...Object.fromEntries(
    Object.entries(inMemory)
      .filter(([name]) => alsoOnDisk.test(name))
      .map(([name, one]) => [
        `${name}, with a budget`,
        { ...one, hasBudget: true, hasBuffers: false },
      ]),
  ),
};
