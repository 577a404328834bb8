/** The XREAD loop that an application would write for each client. After an error it goes on. */
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { sleep, startChild } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { pythonOf } from '../../../harness/programs.ts';
import type { SeenRecord } from './change-ledger.ts';

export interface Reading {
  readonly port: number;
  readonly stream: string;
  readonly firstId: string;
  readonly signal: AbortSignal;
  readonly onRecord: (record: SeenRecord) => void;
  readonly onError: (message: string) => void;
}

type Page = readonly { readonly id: string; readonly message: Readonly<Record<string, string>> }[];

async function loop(reading: Reading, readAfter: (id: string) => Promise<Page>): Promise<void> {
  for (let lastId = reading.firstId; !reading.signal.aborted;) {
    try {
      for (const { id, message } of await readAfter(lastId)) {
        reading.onRecord({ id, key: message['key'] ?? '', value: message['value'] ?? '' });
        lastId = id;
      }
    } catch (error) {
      if (!reading.signal.aborted) reading.onError((error as Error).message);
      await sleep(100);
    }
  }
}

export const feedReaders: Readonly<Record<string, (reading: Reading) => void>> = {
  ioredis(reading) {
    const client = new Redis(reading.port, '127.0.0.1').on('error', () => undefined);
    reading.signal.addEventListener('abort', () => client.disconnect());
    void loop(reading, async (lastId) => {
      const reply = await client.xread('COUNT', 100, 'BLOCK', 0, 'STREAMS', reading.stream, lastId);
      return (reply?.[0]?.[1] ?? []).map(([id, fields]) => ({ id, message: fieldsOf(fields) }));
    });
  },

  'node-redis'(reading) {
    const client = createClient({ url: `redis://127.0.0.1:${reading.port}` });
    client.on('error', () => undefined);
    reading.signal.addEventListener('abort', () => client.destroy());
    client.connect().catch((error: Error) => reading.onError(error.message));
    void loop(reading, async (id) => {
      const reply = await client.xRead({ key: reading.stream, id }, { COUNT: 100, BLOCK: 0 });
      return (reply as { messages: Page }[] | null)?.[0]?.messages ?? [];
    });
  },

  'redis-py'({ port, stream, firstId, signal, onRecord, onError }) {
    const program = fileURLToPath(
      new URL('../../../../feed-programs/read_feed.py', import.meta.url),
    );
    const child = startChild(pythonOf('rq'), [program, stream, firstId, String(port)], {});
    signal.addEventListener('abort', () => child.kill('SIGKILL'));
    createInterface({ input: child.stderr }).on('line', onError);
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [id = '', key = '', value = ''] = line.split(' ');
      onRecord({ id, key, value });
    });
  },
};

/** Turns names and values, which alternate, into an object. */
export function fieldsOf<Value>(items: readonly Value[]): Record<string, Value> {
  const pairs = items.flatMap((name, i) => (i % 2 === 0 ? [[name, items[i + 1]]] : []));
  return Object.fromEntries(pairs) as Record<string, Value>;
}
