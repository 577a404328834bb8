// @ts-check
import { frame } from '../common/commands.ts';
import { Connection } from '../common/connection.ts';

/**
 * The clients of a load. They stay connected to all servers, and send each the same requests.
 *
 * @typedef {object} Clients
 * @property {(waves: number) => Turn} plan prepares a turn, in which each client sends so often
 * @property {() => unknown} close
 */
/** @typedef {{ requests: number, run(port: number): Promise<unknown> }} Turn */
/** @typedef {(ports: number[]) => Promise<Clients>} Connect */
/** @typedef {(client: number, serial: number) => string[]} Draw gives the frames of a request */

/** @type {<T>(length: number, make: (i: number) => T) => T[]} */
export const times = (length, make) => Array.from({ length }, (_, i) => make(i));

/**
 * Clients that each wait for the replies to a pipeline before they send the next.
 *
 * @param {Draw} draw
 * @returns {Connect}
 */
export function pipelines(draw, { clients = 20, depth = 16, reconnects = false } = {}) {
  return async (ports) => {
    const { to, close } = connectAll(ports, reconnects ? 0 : clients);
    let serial = 0;
    /** @param {number} client */
    const pipelineOf = (client) => {
      const frames = times(depth, () => draw(client, serial++)).flat();
      return { bytes: Buffer.from(frames.join(''), 'latin1'), count: frames.length };
    };
    return {
      close,
      plan(waves) {
        const planned = times(clients, (client) => times(waves, () => pipelineOf(client)));
        /** @type {Turn['run']} */
        const run = (port) =>
          Promise.all(
            planned.map(async (own, client) => {
              for (const { bytes, count } of own) {
                const connection = to(port)[client] ?? new Connection(port);
                await connection.send(bytes, count);
                if (reconnects) connection.close();
              }
            }),
          );
        return { requests: waves * clients * depth, run };
      },
    };
  };
}

/**
 * Publishers whose turn lasts until every subscriber has every message.
 *
 * @param {number} subscribers
 * @param {string} message
 * @returns {Connect}
 */
export function fanOut(subscribers, message) {
  return async (ports) => {
    const { to, close } = connectAll(ports, subscribers);
    await Promise.all(ports.flatMap(to).map((one) => one.send(frame('SUBSCRIBE', 'news'), 1)));
    const publishers = await pipelines(() => [frame('PUBLISH', 'news', message)], { clients: 4 })(
      ports,
    );
    return {
      close() {
        close();
        publishers.close();
      },
      plan(waves) {
        const { requests, run } = publishers.plan(waves);
        return {
          requests,
          run: (port) => Promise.all([...to(port).map((one) => one.receive(requests)), run(port)]),
        };
      },
    };
  };
}

/** @type {Connect} */
export const bullmq = async (ports) => {
  // Only this load pays for loading the package.
  const { Jobs, concurrency } = await import('../common/jobs.ts');
  const jobs = new Map(ports.map((port) => [port, new Jobs(port)]));
  return {
    close: () => Promise.all([...jobs.values()].map((one) => one.close())),
    plan(waves) {
      const requests = waves * concurrency;
      return { requests, run: async (port) => jobs.get(port)?.run(requests) };
    },
  };
};

/**
 * @param {number[]} ports
 * @param {number} count the connections to each
 */
function connectAll(ports, count) {
  const all = new Map(ports.map((port) => [port, times(count, () => new Connection(port))]));
  /** @param {number} port */
  const to = (port) => all.get(port) ?? [];
  return { to, close: () => ports.flatMap(to).forEach((one) => one.close()) };
}
