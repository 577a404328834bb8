/**
 * Six client libraries with their default settings. Those of other languages run in the programs of
 * `client-programs`, which read orders from their input, and follow each in a thread of its own:
 *
 *     NAME connect PORT          creates the client NAME, and sends PING
 *     NAME command KEY           sends INCR
 *     NAME pipeline STEP…        a step is a key for INCR, or `search` for FT.SEARCH index word5
 *     NAME transaction STEP…
 *     NAME close
 *
 * The answer is a line with the name, a space, and the error if there was one.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { buildGo, buildJava, sourceOf } from '../harness/builds.ts';
import { pathOf, pythonOf } from '../harness/programs.ts';

export type Form = 'command' | 'pipeline' | 'transaction';

/** A plain client. It takes one call at a time, which rejects with what an application sees. */
export interface Client {
  send(form: Form, steps: readonly string[]): Promise<unknown>;
  close(): unknown;
}

export interface Library {
  readonly name: string;
  connect(port: number): Promise<Client>;
  stop?(): void;
}

const ignore = (): void => undefined;
const commandOf = (step: string): string[] =>
  step === 'search' ? ['FT.SEARCH', 'index', 'word5'] : ['INCR', step];

const ioredis: Library = {
  name: 'ioredis',
  async connect(port) {
    const client = new Redis(port, '127.0.0.1').on('error', ignore);
    await client.ping();
    return {
      async send(form, steps) {
        if (form === 'command') return client.incr(steps[0] as string);
        const calls = steps.map((step) => ['call', ...commandOf(step)]);
        const queue = form === 'pipeline' ? client.pipeline(calls) : client.multi(calls);
        for (const [error] of (await queue.exec()) ?? []) if (error !== null) throw error;
        return null;
      },
      close: () => client.disconnect(),
    };
  },
};

const nodeRedis: Library = {
  name: 'node-redis',
  async connect(port) {
    const client = createClient({ url: `redis://127.0.0.1:${port}` }).on('error', ignore);
    await client.connect();
    return {
      send(form, steps) {
        if (form === 'command') return client.incr(steps[0] as string);
        const queue = client.multi();
        for (const step of steps) queue.addCommand(commandOf(step));
        return form === 'pipeline' ? queue.execAsPipeline() : queue.exec();
      },
      close: () => client.destroy(),
    };
  },
};

function inProgram(name: string, program: string, ...args: readonly string[]): Library {
  const child = spawn(program, args);
  const waiting = new Map<string, (failure: string) => void>();
  let log = '';
  let lastClient = 0;
  child.stdin.on('error', ignore);
  child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
  const ended = new Promise<string>((resolve) =>
    child.once('close', () => resolve(`The program has ended: ${log}`)),
  );
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [client = '', ...failure] = line.split(' ');
    waiting.get(client)?.(failure.join(' '));
  });

  async function order(client: string, ...words: readonly string[]): Promise<void> {
    const answer = new Promise<string>((resolve) => waiting.set(client, resolve));
    child.stdin.write(`${client} ${words.join(' ')}\n`);
    const failure = await Promise.race([answer, ended]);
    if (failure !== '') throw new Error(failure);
  }

  return {
    name,
    async connect(port) {
      const client = String(++lastClient);
      await order(client, 'connect', String(port));
      return {
        send: (form, steps) => order(client, form, ...steps),
        close: () => order(client, 'close'),
      };
    },
    stop: () => child.kill('SIGKILL'),
  };
}

/** Builds the programs into `folder`, and starts them. */
export async function startLibraries(folder: string): Promise<Library[]> {
  const [go, classPath] = await Promise.all([
    buildGo('client-programs/orders', folder),
    buildJava('client-programs/java', folder),
  ]);
  // The optimizing compiler would take CPU time from the servers.
  const java = [pathOf('java'), '-XX:TieredStopAtLevel=1', '-cp', classPath] as const;
  return [
    // The environment of RQ has redis-py.
    inProgram('redis-py', pythonOf('rq'), sourceOf('client-programs/orders.py')),
    inProgram('go-redis', go),
    ioredis,
    nodeRedis,
    inProgram('Jedis', ...java, 'JedisOrders'),
    inProgram('Lettuce', ...java, 'LettuceOrders'),
  ];
}
