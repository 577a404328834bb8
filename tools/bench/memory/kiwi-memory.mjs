// Runs one case in this process and sends back its memory usage; see main.mjs.
import { existsSync, readFileSync } from 'node:fs';
import { dataCommands, CommandTable } from '../../../libs/data/commands/dist/index.js';
import { Keyspace } from '../../../libs/data/keyspace/dist/index.js';
import {
  NullReply,
  RequestParser,
  replayRequestLimits,
} from '../../../libs/base/resp-protocol/dist/index.js';
import { Executor } from '../../../libs/data/state-machine/dist/index.js';
import { encode } from '../common/request.mjs';
import { benchCases } from './cases.mjs';

const warmUpCommands = 5000;
const largeMappingKilobytes = 32 * 1024;

/** Memory in use on the heap and outside of it. */
function usedBytes() {
  for (let i = 0; i < 3; i++) globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/**
 * The untouched parts of large memory mappings, by address. The arena of the keyspace reserves such
 * mappings, and untouched pages take no memory. Only known on Linux.
 */
function untouchedBytes() {
  if (!existsSync('/proc/self/smaps')) return new Map();
  const mappings = readFileSync('/proc/self/smaps', 'utf8').matchAll(
    /^(\w+)-\w+ rw-p .*\nSize: +(\d+) kB\n(?:\w+: .*\n)*?Rss: +(\d+) kB$/gm,
  );
  const untouched = new Map();
  for (const [, address, size, resident] of mappings) {
    if (size >= largeMappingKilobytes) untouched.set(address, 1024 * (size - resident));
  }
  return untouched;
}

/**
 * The memory used by the commands of a case, and the keyspace's own estimate. Null when the
 * commands do not exist.
 */
function measure({ commands }) {
  const table = new CommandTable(dataCommands);
  const parser = new RequestParser(replayRequestLimits);
  const reply = Object.assign(new NullReply(), {
    error: (line) => {
      throw new Error(line);
    },
  });
  // Excludes code that would be compiled during the measurement.
  run(new Keyspace(), commands, warmUpCommands);
  const keyspace = new Keyspace();
  // Excludes the fixed memory of a database, as for redis-server.
  run(keyspace, () => [['SET', 'first', 'value']], 1);
  const before = { taken: usedBytes(), estimated: keyspace.memoryBytes };
  const others = untouchedBytes();
  run(keyspace, commands, Infinity);
  let taken = usedBytes() - before.taken;
  for (const [address, bytes] of untouchedBytes()) if (!others.has(address)) taken -= bytes;
  return {
    taken,
    estimated: keyspace.memoryBytes - before.estimated,
  };

  function run(target, source, limit) {
    const executor = new Executor(target, (_, error) => {
      throw error;
    });
    executor.beginEntry(Date.now(), 1);
    let count = 0;
    for (const command of source()) {
      if (count++ === limit) break;
      parser.feed(encode(command));
      const args = parser.next();
      executor.write(table.resolve(args), args, 0, reply);
      target.settle();
    }
    // An idle node does this within seconds.
    for (let step = 0; step < 200; step++) target.tidy();
  }
}

process.on('message', ({ index, sizes }) => {
  const one = benchCases(sizes)[index];
  const [first] = one.commands();
  const isThere = dataCommands.some(({ name }) => name === first[0].toLowerCase());
  process.send(isThere ? measure(one) : null, () => process.exit());
});
