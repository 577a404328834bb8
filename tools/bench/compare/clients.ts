import { times } from '../../common/lists.ts';
import { frame } from '../common/commands.ts';
import { Connection } from '../common/connection.ts';

/** The clients of a load. They stay connected to all servers, and send each the same requests. */
export interface Clients {
  /** Prepares a turn, in which each client sends so often. */
  plan(waves: number): Turn;
  close(): unknown;
}

interface Turn {
  requests: number;
  run(port: number): Promise<unknown>;
}

export type Connect = (ports: number[]) => Promise<Clients>;

/** Gives the frames of a request. */
export type Draw = (client: number, serial: number) => string[];

/** Clients that each wait for the replies to a pipeline before they send the next. */
export function pipelines(
  draw: Draw,
  { clients = 20, depth = 16, reconnects = false } = {},
): Connect {
  return async (ports) => {
    const { to, close } = connectAll(ports, reconnects ? 0 : clients);
    let serial = 0;
    const pipelineOf = (client: number) => {
      const frames = times(depth, () => draw(client, serial++)).flat();
      return { bytes: Buffer.from(frames.join(''), 'latin1'), count: frames.length };
    };
    return {
      close,
      plan(waves) {
        const planned = times(clients, (client) => times(waves, () => pipelineOf(client)));
        const run: Turn['run'] = (port) =>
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

/** Publishers whose turn lasts until every subscriber has every message. */
export function fanOut(subscribers: number, message: string): Connect {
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

export const bullmq: Connect = async (ports) => {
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

/** @param count the connections to each */
function connectAll(ports: number[], count: number) {
  const all = new Map(ports.map((port) => [port, times(count, () => new Connection(port))]));
  const to = (port: number) => all.get(port) ?? [];
  return { to, close: () => ports.flatMap(to).forEach((one) => one.close()) };
}
