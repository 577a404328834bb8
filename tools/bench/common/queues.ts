import { at } from '../../common/lists.ts';
import { fill } from './command-load.ts';
import { keyOf, randomBelow } from './commands.ts';
import { queues } from './kinds.ts';

const count = 6_000;
const kind = queues(50);
/** A pop follows its push after this many others of its client, and so in a later pipeline. */
const distance = 100;

export function fillQueues(port: number) {
  return fill({ port, to: count, framesOf: (n) => kind.create(keyOf(n, kind.prefix), n) });
}

/** The frames of one client. Each changes the length of its queue, and no queue runs empty. */
export function* pushesAndPops(): Generator<string> {
  const pops: string[] = [];
  for (;;) {
    const n = randomBelow(count);
    const frames = kind.write(keyOf(n, kind.prefix), n);
    yield at(frames, 0);
    if (pops.push(at(frames, 1)) > distance) yield* pops.splice(0, 1);
  }
}
