import { times } from '../../common/lists.ts';
import { Connection } from './connection.ts';
import { Recorder } from './recorder.ts';

const fillClients = 4;
const fillDepth = 500;
/** A pipeline ends early at this size, so that large commands do not overload the server. */
const pipelineBytesMax = 256 * 1024;

/** Returns the frames that one client sends. */
export type CommandsOf = (client: number) => Iterator<string>;

export interface CommandLoad {
  commandsOf: CommandsOf;
  clients: number;
  depth: number;
  count?: number;
  isOver?: () => boolean;
}

interface Range {
  port: number;
  from?: number;
  to: number;
  framesOf: (n: number) => string[];
  clients?: number;
}

interface Pipeline {
  text: string;
  length: number;
}

/**
 * Sends commands in a closed loop, until they run out, `count` are sent, or `isOver` says so. It
 * creates them as it goes, so a run can cover any number of keys. It rejects at an error, a nil
 * or an empty array, because the figures of such a run are meaningless.
 *
 * @returns the figures of a `Recorder`, with the latencies of whole pipelines
 */
export async function runCommands(load: CommandLoad & { port: number }) {
  const { port, commandsOf, clients, depth, count = Infinity, isOver = () => false } = load;
  const recorder = new Recorder();
  let sent = 0;
  const nextPipeline = (commands: Iterator<string>) => {
    const pipeline = { text: '', length: 0 };
    if (isOver()) return pipeline;
    while (pipeline.length < depth && sent < count && pipeline.text.length < pipelineBytesMax) {
      const { done, value } = commands.next();
      if (done) break;
      pipeline.text += value;
      pipeline.length++;
      sent++;
    }
    return pipeline;
  };
  await Promise.all(
    times(clients, (client) => {
      const commands = commandsOf(client);
      return runClient(port, () => nextPipeline(commands), recorder);
    }),
  );
  return recorder.figures();
}

/** Sends the frames that `framesOf(n)` returns for each n of a range, in deep pipelines. */
export function fill({ port, from = 0, to, framesOf, clients = fillClients }: Range) {
  function* commandsOf(client: number) {
    for (let n = from + client; n < to; n += clients) yield* framesOf(n);
  }
  return runCommands({ port, commandsOf, clients, depth: fillDepth });
}

/** A `commandsOf` that sends the frames of `draw()` again and again. */
export function repeating(draw: () => string[]) {
  return function* () {
    for (;;) yield* draw();
  };
}

/** An `isOver` that ends a load after this time. */
export function after(seconds: number) {
  const endMs = performance.now() + seconds * 1000;
  return () => performance.now() > endMs;
}

async function runClient(port: number, nextPipeline: () => Pipeline, recorder: Recorder) {
  const connection = new Connection(port);
  try {
    await connection.opened();
    for (let next = nextPipeline(); next.length > 0; next = nextPipeline()) {
      const sentAtMs = performance.now();
      await connection.send(next.text, next.length);
      recorder.record(sentAtMs, next.length);
    }
  } finally {
    connection.close();
  }
}
