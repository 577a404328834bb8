// Writes as fast as possible until it is killed or the disk fails. Reports each acknowledged write
// on standard output. Usage: writing-process.mjs <directory> <bytes per entry> <name of the engine>
import { logEngines } from '../log-engines.ts';

const directory = process.argv[2];
const entryBytes = Number(process.argv[3]);
const engine = process.argv[4];
const [, create] = logEngines.find(([name]) => name === engine);
const entriesPerWrite = 3;
const writesInFlight = 4;

const storage = create({ directory });
const { lastIndex } = await storage.open();
let index = lastIndex;

/** Waits while the pipe is full. `writeSync` would throw, which looks like a failed disk. */
const report = (line) => new Promise((resolve) => process.stdout.write(`${line}\n`, resolve));

async function lane() {
  for (;;) {
    const entries = Array.from({ length: entriesPerWrite }, () => {
      index++;
      return { index, term: 1, kind: 'command', data: Buffer.alloc(entryBytes, index % 256) };
    });
    const last = index;
    const hardState = { term: 1, votedFor: 'n1', commitIndex: last };
    await storage.write({ hardState, reset: null, truncateFrom: null, entries });
    await report(`acknowledged ${last}`);
  }
}

async function codeOf(write) {
  return write.then(
    () => 'none',
    (error) => error.code,
  );
}

await report('ready');
const first = await codeOf(Promise.all(Array.from({ length: writesInFlight }, lane)));
const hardState = { term: 2, votedFor: null, commitIndex: 0 };
const later = await codeOf(
  storage.write({ hardState, reset: null, truncateFrom: null, entries: [] }),
);
await report(`failed ${first} ${later}`);
