// Measures the steps in which members digest their state: npm run bench -- library
// state-machine-digest. Times are CPU time.
import { HashValue, ListValue } from '@kiwi/datatypes';
import { Keyspace } from '@kiwi/keyspace';
import { areaCount, digestStep, startOf } from '../dist/index.js';

const million = 1_000_000;
const text = (i) => String(i).padEnd(100, 'v');

function times(count, action) {
  for (let i = 0; i < count; i++) action(i);
}

function filled(value, add) {
  times(million, (i) => add(value, i));
  return value;
}

const scenarios = {
  'no keys': () => undefined,
  'a million keys of 100 bytes': (db) => times(million, (i) => db.put(`key:${i}`, text(i))),
  'the same in one slot': (db) => times(million, (i) => db.put(`{key}:${i}`, text(i))),
  'a hash of a million fields': (db) =>
    db.put(
      'key',
      filled(new HashValue(), (hash, i) => hash.set(`field:${i}`, text(i))),
    ),
  'a list of a million elements': (db) =>
    db.put(
      'key',
      filled(new ListValue(), (list, i) => list.pushLast(text(i))),
    ),
  'a string of 100 MB': (db) => db.put('key', Buffer.alloc(100 * million, 'v').toString('latin1')),
};

function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

for (const [name, fill] of Object.entries(scenarios)) {
  const state = { keyspace: new Keyspace(), scripts: null, users: { all: [] } };
  fill(state.keyspace.databases[0]);
  globalThis.gc();
  const stepsMs = [];
  for (let cursor = startOf(0); cursor.area < areaCount;) {
    const beforeMs = cpuMs();
    cursor = digestStep(state, cursor).next;
    stepsMs.push(cpuMs() - beforeMs);
  }
  const mean = stepsMs.reduce((sum, ms) => sum + ms) / stepsMs.length;
  const slow = stepsMs.sort((a, b) => a - b)[Math.floor(stepsMs.length * 0.99)];
  const figures = `${mean.toFixed(2)} ms each, 99 % within ${slow.toFixed(2)} ms`;
  process.stdout.write(`${name}: ${stepsMs.length} steps, ${figures}\n`);
}
