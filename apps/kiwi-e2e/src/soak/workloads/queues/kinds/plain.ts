import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';
import { jobsIn, pushNext, repeat } from '../queue-kind.ts';
import type { Place, QueueKind } from '../queue-kind.ts';

const key = 'plain';
const pauseMs = 20;
const reconnectMs = 100;

/** LPUSH and BRPOP without a library. Nothing is retried, so nothing can hide a loss. */
export const plain: QueueKind = {
  name: 'plain',
  workers: 50,
  pauseMs,
  take: /brpop/i,
  queues: [key],
  records: [],
  retries: false,

  work(place) {
    const connection = new Connection(place);
    const step = async (): Promise<void> => {
      try {
        const reply = await connection.call('BRPOP', key, '20');
        for (const job of jobsIn(String(reply))) place.reports.completed(job);
      } catch {
        await sleep(reconnectMs);
      }
    };
    return repeat(step, () => connection.close());
  },

  produce(place, prefix) {
    const connection = new Connection(place);
    const push = (job: string): Promise<unknown> => connection.call('LPUSH', key, job);
    return repeat(pushNext(push, { ...place, prefix, pauseMs }), () => connection.close());
  },
};

/** Connects for the first call, and again after each call that has failed. */
class Connection {
  readonly #place: Place;
  #client: RespClient | null = null;

  constructor(place: Place) {
    this.#place = place;
  }

  async call(...command: readonly string[]): Promise<unknown> {
    try {
      if (this.#client === null) {
        this.#client = await RespClient.connect({ port: this.#place.port });
        await replyOf(this.#client, ['SELECT', String(this.#place.database)]);
      }
      return await replyOf(this.#client, command);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async close(): Promise<void> {
    const client = this.#client;
    this.#client = null;
    await client?.close();
  }
}

async function replyOf(client: RespClient, command: readonly string[]): Promise<unknown> {
  const reply = await client.command(...command);
  if (reply.type === 'error') throw new Error(JSON.stringify(reply));
  return plainReply(reply);
}
