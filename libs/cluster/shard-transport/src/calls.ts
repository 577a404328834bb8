import { messageOf } from '@kiwi/kernel';
import type { Cancel, Timers } from '@kiwi/kernel';
import type { ShardStream } from '@kiwi/sharding';

/** The largest message has all users of a cluster. */
const messageBytesMax = 64 * 1024 * 1024;
const lineFeed = 0x0a;

export type CallHandler = (method: string, argument: unknown) => unknown;

/** A call is a stream with one line of JSON in each direction. */
export async function makeCall(
  clock: Timers,
  stream: ShardStream,
  request: readonly [method: string, argument: unknown],
  timeoutMs: number,
): Promise<unknown> {
  send(stream, request);
  const { result, error } = await receive<{ result?: unknown; error?: string }>(
    clock,
    stream,
    timeoutMs,
  );
  if (error !== undefined) throw new Error(error);
  return result;
}

export async function answerCall(
  clock: Timers,
  stream: ShardStream,
  handle: CallHandler,
): Promise<void> {
  try {
    const [method, argument] = await receive<[string, unknown]>(clock, stream, 60_000);
    send(stream, { result: await handle(method, argument) });
  } catch (error) {
    send(stream, { error: messageOf(error) });
  }
  stream.end();
}

function send(stream: ShardStream, message: unknown): void {
  const line = `${JSON.stringify(message)}\n`;
  // A link sends byte strings. ASCII is one already, which saves two copies of moving keys.
  stream.write(Buffer.byteLength(line) === line.length ? line : Buffer.from(line));
}

async function receive<T>(clock: Timers, stream: ShardStream, timeoutMs: number): Promise<T> {
  const chunks: Uint8Array[] = [];
  let cancelTimeout: Cancel | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      let bytes = 0;
      let isComplete = false;
      cancelTimeout = clock.schedule(timeoutMs, () =>
        reject(new Error('it did not answer in time')),
      );
      stream.listen({
        data: (chunk) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes > messageBytesMax) reject(new Error('its message is too large'));
          isComplete ||= chunk.at(-1) === lineFeed;
          if (isComplete) resolve();
        },
        // Every stream closes in the end, and an error is expensive to create.
        closed: () => {
          if (!isComplete) reject(new Error('the connection was lost'));
        },
      });
    });
  } catch (error) {
    stream.abort();
    throw error;
  } finally {
    cancelTimeout?.();
  }
  return JSON.parse(Buffer.concat(chunks).toString()) as T;
}
