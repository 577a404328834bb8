import { connect } from 'node:net';
import { Recorder } from './recorder.mjs';
import { ReplyCounter } from './reply-counter.mjs';

const fillClients = 4;
const fillDepth = 500;
/** A pipeline ends early at this size, so that large commands do not overload the server. */
const pipelineBytesMax = 256 * 1024;
const silenceMsMax = 120_000;

/**
 * Sends commands in a closed loop, until they run out, `count` are sent, or `isOver` says so. It
 * creates them as it goes, so a run can cover any number of keys. It rejects at an error, a nil
 * or an empty array, because the figures of such a run are meaningless.
 *
 * @param load `commandsOf(client)` returns an iterator of the frames that one client sends
 * @returns the figures of a `Recorder`, with the latencies of whole pipelines
 */
export async function runCommands(load) {
  const { port, commandsOf, clients, depth, count = Infinity, isOver = () => false } = load;
  const recorder = new Recorder();
  let sent = 0;
  const nextPipeline = (commands) => {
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
    Array.from({ length: clients }, (_, client) => {
      const commands = commandsOf(client);
      return runClient(port, () => nextPipeline(commands), recorder);
    }),
  );
  return recorder.figures();
}

/** Sends the frames that `framesOf(n)` returns for each n of a range, in deep pipelines. */
export function fill({ port, from = 0, to, framesOf, clients = fillClients }) {
  function* commandsOf(client) {
    for (let n = from + client; n < to; n += clients) yield* framesOf(n);
  }
  return runCommands({ port, commandsOf, clients, depth: fillDepth });
}

/** A `commandsOf` that sends the frames of `draw()` again and again. */
export function repeating(draw) {
  return function* () {
    for (;;) yield* draw();
  };
}

/** An `isOver` that ends a load after this time. */
export function after(seconds) {
  const endMs = performance.now() + seconds * 1000;
  return () => performance.now() > endMs;
}

function runClient(port, nextPipeline, recorder) {
  return new Promise((resolve, reject) => {
    const replies = new ReplyCounter();
    let [sentAtMs, inFlight] = [0, 0];
    const fail = (text) => socket.destroy(new Error(`Port ${port} ${text}`));
    const send = () => {
      const { text, length } = nextPipeline();
      if (length === 0) return resolve(void socket.destroy());
      replies.missing = inFlight = length;
      sentAtMs = performance.now();
      socket.write(text, 'latin1');
    };
    const callback = (length, bytes) => {
      const problem = replies.read(bytes, length);
      if (problem !== null) return void fail(`answered with ${problem}`);
      if (replies.missing > 0) return;
      recorder.record(sentAtMs, inFlight);
      send();
    };
    const onread = { buffer: Buffer.alloc(64 * 1024), callback };
    const socket = connect({ host: '127.0.0.1', port, noDelay: true, onread }, send);
    const watchdog = setInterval(() => {
      if (performance.now() - sentAtMs > silenceMsMax) fail('does not answer.');
    }, silenceMsMax);
    socket.on('error', reject);
    socket.on('close', () => {
      clearInterval(watchdog);
      reject(new Error(`The server on port ${port} closed the connection.`));
    });
  });
}
