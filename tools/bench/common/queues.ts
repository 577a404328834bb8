import { fill } from './command-load.ts';
import { keyOf, randomBelow } from './commands.ts';
import { queues } from './kinds.ts';

const count = 6_000;
const kind = queues(50);
/** A pop follows its push after this many others of its client, and so in a later pipeline. */
const distance = 100;

export function fillQueues(port) {
  return fill({ port, to: count, framesOf: (n) => kind.create(keyOf(n, kind.prefix), n) });
}

/**
 * The frames of one client. Each changes the length of its queue, and no queue runs empty.
 *
 * @returns {Generator<string>}
 */
export function* pushesAndPops() {
  const pops = [];
  for (;;) {
    const n = randomBelow(count);
    const [push, pop] = kind.write(keyOf(n, kind.prefix), n);
    yield push;
    if (pops.push(pop) > distance) yield pops.shift();
  }
}
