import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Worker } from 'node:worker_threads';
import { freePorts } from '@kiwi/test-cluster';
import { after } from '../common/command-load.ts';
import { Recorder } from '../common/recorder.ts';

/** It leads from a port of the relay to a port of a server. */
export interface Route {
  from: number;
  to: number;
}

export interface RelayData {
  routes: Route[];
  /** One number in shared memory. */
  roundTripMs: Float64Array;
}

const host = '127.0.0.1';

/** A network that only delays. Unlike netem, it needs no privileges and no module of the kernel. */
export class Relay {
  #roundTripMs = new Float64Array(new SharedArrayBuffer(8));
  #thread: Worker | null = null;

  async start(routes: Route[], roundTripMs: number) {
    this.setRoundTrip(roundTripMs);
    const workerData: RelayData = { routes, roundTripMs: this.#roundTripMs };
    this.#thread = new Worker(new URL('relay-thread.ts', import.meta.url), { workerData });
    await once(this.#thread, 'message');
  }

  setRoundTrip(ms: number) {
    this.#roundTripMs[0] = ms;
  }

  async stop() {
    await this.#thread?.terminate();
  }
}

/** The median time of an echo through an idle relay that is set to this round trip. */
export async function realRoundTripMs(roundTripMs: number) {
  const [from = 0, to = 0] = await freePorts(2);
  const echo = createServer({ noDelay: true }, (socket) => socket.pipe(socket)).listen(to, host);
  const relay = new Relay();
  try {
    await relay.start([{ from, to }], roundTripMs);
    const socket = connect({ host, port: from, noDelay: true });
    const recorder = new Recorder();
    for (const isOver = after(0.4); !isOver();) {
      const sentAtMs = performance.now();
      socket.write('x');
      await once(socket, 'data');
      recorder.record(sentAtMs);
    }
    socket.destroy();
    return recorder.figures().p50Ms;
  } finally {
    await relay.stop();
    echo.close();
  }
}
