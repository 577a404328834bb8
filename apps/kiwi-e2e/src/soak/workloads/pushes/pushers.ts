/** Clients that push rising numbers, one at a time, in turn to lists all over the slots. */
import { createInterface } from 'node:readline';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { sleep, startChild } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { Cluster } from 'ioredis';
import { buildGo, sourceOf } from '../../../harness/builds.ts';
import { outcomeOf } from '../../../harness/outcome.ts';
import { pythonOf } from '../../../harness/programs.ts';
import type { Push } from './push-ledger.ts';

export const listCount = 500;
const pauseMs = 10;

interface Pushing {
  readonly cluster: KiwiCluster;
  /** The name of a list is this and a number below `listCount`. */
  readonly prefix: string;
  readonly signal: AbortSignal;
  readonly onPush: (push: Push) => void;
}

export interface Pusher {
  readonly name: string;
  /** Whether the client sends a push again when its connection is lost. */
  readonly retries: boolean;
  start(pushing: Pushing): Promise<void>;
}

type Send = (list: string, number: string) => Promise<Pick<Push, 'outcome' | 'error'>>;

async function loop({ prefix, signal, onPush }: Pushing, send: Send): Promise<void> {
  for (let number = 0; !signal.aborted; number++) {
    const began = Date.now();
    const result = await send(prefix + (number % listCount), String(number)).catch(
      (error: unknown) => ({ outcome: 'unknown' as const, error: String(error) }),
    );
    if (!signal.aborted) onPush({ number, began, ended: Date.now(), ...result });
    await sleep(result.error === null ? pauseMs : 10 * pauseMs);
  }
}

const plainAt = (node: number): Pusher => ({
  name: `plain-${node}`,
  retries: false,
  async start(pushing) {
    const { port } = pushing.cluster.node(node - 1);
    let client: RespClient | null = await RespClient.connect({ port });
    void loop(pushing, async (list, number) => {
      const connected = client ?? (await RespClient.connect({ port }));
      client = null;
      const reply = await connected.command('RPUSH', list, number);
      client = connected;
      return { outcome: outcomeOf(reply), error: reply.type === 'error' ? reply.line : null };
    }).finally(() => client?.close());
  },
});

const ioredis: Pusher = {
  name: 'ioredis',
  retries: true,
  async start(pushing) {
    const nodes = pushing.cluster.nodes.map(({ port }) => ({ host: '127.0.0.1', port }));
    const client = new Cluster(nodes).on('error', () => undefined);
    pushing.signal.addEventListener('abort', () => client.disconnect());
    await new Promise((resolve) => client.once('ready', resolve));
    void loop(pushing, async (list, number) => {
      await client.rpush(list, number);
      return { outcome: 'acknowledged', error: null };
    });
  },
};

function startProgram({ cluster, prefix, signal, onPush }: Pushing, ...command: string[]): void {
  const ports = cluster.nodes.map(({ port }) => String(port));
  const [program = '', ...args] = [...command, prefix, String(listCount), ...ports];
  const child = startChild(program, args, {});
  signal.addEventListener('abort', () => child.kill('SIGKILL'));
  child.stderr.resume();
  createInterface({ input: child.stdout }).on('line', (line) => {
    const words = line.split(' ');
    const [number = 0, began = 0, ended = 0] = words.map(Number);
    const error = words.slice(3).join(' ') || null;
    onPush({ number, began, ended, outcome: error === null ? 'acknowledged' : 'unknown', error });
  });
}

const redisPy: Pusher = {
  name: 'redis-py',
  retries: true,
  // The environment of RQ has redis-py.
  start: (pushing) =>
    Promise.resolve(startProgram(pushing, pythonOf('rq'), sourceOf('client-programs/push.py'))),
};

const goRedis: Pusher = {
  name: 'go-redis',
  retries: true,
  async start(pushing) {
    startProgram(pushing, await buildGo('client-programs/push', pushing.cluster.directory));
  },
};

export const allPushers: readonly Pusher[] = [...[1, 2, 3].map(plainAt), ioredis, redisPy, goRedis];
