import { afterAll, beforeAll, describe, expect } from '@jest/globals';
import { followedRedis, Recording } from '@kiwi/redis-oracle';
import type { RedisProgram } from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from './memory-server.ts';
import type { MemoryServerOptions } from './memory-server.ts';

/** The folder with the recordings of this library. */
export const recordings = new URL('../../recordings/', import.meta.url);

/** Talks to Kiwi or to Redis over a new connection, and returns what it has seen. */
type Observe<T> = (client: RespClient, port: number) => Promise<T>;

interface Comparison {
  readonly recording: Recording;
  /** Known when the tests run. */
  readonly kiwi: () => MemoryServer;
  /**
   * Expects the same observation of both servers, and returns it. A test calls this once, and what
   * it observes must not depend on other tests.
   */
  readonly expectSame: <T>(observe: Observe<T>) => Promise<T>;
}

interface Options {
  readonly kiwi?: MemoryServerOptions;
  readonly redis?: RedisProgram;
  /** Additional configuration options of Redis. */
  readonly configuration?: Readonly<Record<string, string>>;
}

/**
 * A `describe` whose tests share a Kiwi, and compare it with a recording. Where Redis is installed,
 * they ask it too.
 */
export function describeWithRecording(
  title: string,
  { kiwi, redis = followedRedis, configuration = {} }: Options,
  specify: (comparison: Comparison) => void,
): void {
  describe(`${title}, compared with a recording of ${redis.program}`, () => {
    const recording = new Recording(recordings, title, { redis, configuration });
    let server: MemoryServer;
    beforeAll(async () => void (server = await MemoryServer.start(kiwi)));
    afterAll(() => Promise.all([recording.close(), server.stop()]));

    async function expectSame<T>(observe: Observe<T>): Promise<T> {
      const name = String(expect.getState().currentTestName);
      const ours = await observing(observe)(server);
      expect(ours).toEqual(await recording.checkedAnswerTo(name, null, observing(observe)));
      return ours;
    }
    specify({ recording, kiwi: () => server, expectSame });
  });
}

/** Turns an observation into a function of a server, which opens and closes the connection. */
export function observing<T>(observe: Observe<T>) {
  return async ({ port }: { readonly port: number }): Promise<T> => {
    const client = await RespClient.connect({ port });
    return observe(client, port).finally(() => client.close());
  };
}

/** Sends the calls one by one, and returns each with its reply. A text is split at its spaces. */
export async function dialogue(
  client: RespClient,
  calls: readonly (string | readonly string[])[],
): Promise<string[]> {
  const lines: string[] = [];
  for (const call of calls) {
    const args = typeof call === 'string' ? call.split(' ') : call;
    lines.push(`${args.join(' ')}: ${(await client.raw(args)).toString('latin1')}`);
  }
  return lines;
}
