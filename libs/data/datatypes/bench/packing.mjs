// Nanoseconds of CPU time for one operation on a small collection: on an object that stays on the
// heap, and with `unpackValue` before it and, for a change, `packValue` after it.
import {
  formatJson,
  HashValue,
  JsonValue,
  ListValue,
  packedLengthOf,
  packedValueBytesMax,
  packValue,
  SetValue,
  SortedSetValue,
  unpackValue,
} from '../dist/index.js';

const bytes = Buffer.alloc(packedValueBytesMax);
const runMicroseconds = 20_000;

const textsOf = (prefix, count, length) =>
  Array.from({ length: count }, (_, i) =>
    Buffer.from(prefix + `${i}`.padStart(length - 1, '0')).toString(),
  );

function filled(value, texts, add) {
  texts.forEach((text, i) => add(value, text, i));
  return value;
}

/** Each family returns how to build a value, read it and change it. `i` is an element's number. */
const families = {
  hash(names, values) {
    const items = names.flatMap((name, i) => [name.slice(-8), values[i]]);
    return {
      build: () => HashValue.of(items),
      read: (hash, i) => hash.get(items[2 * i]),
      change: (hash, i, turn) => hash.set(items[2 * i], values[turn % (values.length - 1)]),
    };
  },
  list: (names) => ({
    build: () => filled(new ListValue(), names, (list, name) => list.pushLast(name)),
    read: (list, i) => list.get(i),
    change: (list, i, turn) => (turn % 2 === 0 ? list.popLast() : list.pushFirst(names[i])),
  }),
  set: (names) => ({
    build: () => filled(new SetValue(), names, (set, name) => set.add(name)),
    read: (set, i) => set.has(names[i]),
    change: (set, _, turn) => {
      const name = names[(turn >> 1) % names.length];
      return turn % 2 === 0 ? set.delete(name) : set.add(name);
    },
  }),
  integers: (names) => families.set(names.map((_, i) => String(1000 * i))),
  'sorted set': (names) => ({
    build: () => filled(new SortedSetValue(), names, (set, name, i) => set.set(name, i)),
    read: (set, i) => set.scoreOf(names[i]),
    change: (set, i, turn) => set.set(names[i], turn % 1009),
  }),
  JSON(names, values) {
    const fields = names.map((name) => name.slice(-8));
    const text = JSON.stringify(Object.fromEntries(fields.map((field, i) => [field, values[i]])));
    return {
      build: () => JsonValue.parse(text),
      read: ({ root }, i) => formatJson(root.valueAt(root.positionOf(fields[i]))),
      change: (document, i) => {
        const { root } = document;
        document.setRoot(root.withValueAt(root.positionOf(fields[i]), values[i]));
      },
    };
  },
};

/** The best of five runs. The turns continue from run to run, and their number is even. */
function nanoseconds(operation) {
  let best = Infinity;
  let turn = 0;
  for (let run = 0; run < 5; run++) {
    const [start, first] = [process.cpuUsage(), turn];
    let used = 0;
    while (used < runMicroseconds) {
      for (let i = 0; i < 200; i++) operation(turn++);
      const { user, system } = process.cpuUsage(start);
      used = user + system;
    }
    best = Math.min(best, (1000 * used) / (turn - first));
  }
  return Math.round(best);
}

function pack(value) {
  const length = packedLengthOf(value);
  if (length < 0) throw new Error(`this ${value.type} has no packed form`);
  packValue(value, bytes, 0);
  return length;
}

const rows = [];
for (const [type, family] of Object.entries(families)) {
  for (const [size, textBytes] of [
    [10, 20],
    [32, 20],
    [128, 50],
  ]) {
    const { build, read, change } = family(
      textsOf('n', size, textBytes),
      textsOf('v', size, textBytes),
    );
    const value = build();
    let length = pack(value);
    rows.push({
      type,
      size,
      bytes: length,
      read: nanoseconds((turn) => read(value, turn % size)),
      'read packed': nanoseconds((turn) => read(unpackValue(bytes, 0, length), turn % size)),
      change: nanoseconds((turn) => change(value, turn % size, turn)),
      'change packed': nanoseconds((turn) => {
        const unpacked = unpackValue(bytes, 0, length);
        change(unpacked, turn % size, turn);
        length = pack(unpacked);
      }),
      'build and pack': nanoseconds(() => pack(build())),
    });
  }
}
console.table(rows);
