import {
  boundedJson,
  messageOf,
  sumOf,
  surelyFitsJson,
  valuePages,
  ValueReader,
} from '@kiwi/kernel';
import type { Cancel, Timers } from '@kiwi/kernel';
import type { ShardStream } from '@kiwi/sharding';

const mebibyte = 1024 * 1024;
/** The longest line of JSON that every release reads. */
const lineBytesMax = 64 * mebibyte;
/** The largest message has the arguments of one command. */
const messageBytesMax = 1025 * mebibyte;
const lineFeed = 0x0a;
/** A longer message is a zero byte, its whole size (4), and the `valuePages` of its value. */
const pagesHeadBytes = 5;
/** The time for a large request to be sent and logged. */
const msPerMebibyte = 200;

export type CallHandler = (method: string, argument: unknown) => unknown;

/** A call is a stream with one message in each direction, usually a line of JSON. */
export async function makeCall(
  clock: Timers,
  stream: ShardStream,
  request: readonly [method: string, argument: unknown],
  timeoutMs: number,
): Promise<unknown> {
  send(stream, request);
  const sendingMs = Math.floor(stream.unsentBytes / mebibyte) * msPerMebibyte;
  const { result, error } = await receive<{ result?: unknown; error?: string }>(
    clock,
    stream,
    timeoutMs + sendingMs,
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
  if (!surelyFitsJson(message, lineBytesMax)) return sendLarge(stream, message);
  const line = `${JSON.stringify(message)}\n`;
  // A link sends byte strings. ASCII is one already, which saves two copies of moving keys.
  stream.write(Buffer.byteLength(line) === line.length ? line : Buffer.from(line));
}

function sendLarge(stream: ShardStream, message: unknown): void {
  const json = boundedJson(message, lineBytesMax - 1);
  if (json !== null) {
    stream.write(json);
    return stream.write('\n');
  }
  const head = Buffer.alloc(pagesHeadBytes);
  const pieces = [head, ...valuePages(message)];
  head.writeUInt32LE(
    sumOf(pieces, ({ length }) => length),
    1,
  );
  for (const piece of pieces) stream.write(piece);
}

/** The size of a message in pages. It is null for a line, and infinite while it is not known. */
function pagedBytesOf(chunks: readonly Uint8Array[], bytes: number): number | null {
  if (chunks[0]?.[0] !== 0) return null;
  if (bytes < pagesHeadBytes) return Infinity;
  return Buffer.concat(chunks.slice(0, pagesHeadBytes), pagesHeadBytes).readUInt32LE(1);
}

async function receive<T>(clock: Timers, stream: ShardStream, timeoutMs: number): Promise<T> {
  const chunks: Uint8Array[] = [];
  let cancelTimeout: Cancel | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      let bytes = 0;
      let isComplete = false;
      // A large message may take longer, as long as it keeps arriving.
      const watch = (before: number): void => {
        cancelTimeout = clock.schedule(timeoutMs, () =>
          bytes - before >= mebibyte
            ? watch(bytes)
            : reject(new Error('it did not answer in time')),
        );
      };
      watch(0);
      stream.listen({
        data: (chunk) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes > messageBytesMax) reject(new Error('its message is too large'));
          const pagedBytes = pagedBytesOf(chunks, bytes);
          isComplete ||= pagedBytes === null ? chunk.at(-1) === lineFeed : bytes >= pagedBytes;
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
  const message = Buffer.concat(chunks.splice(0));
  if (message[0] !== 0) return JSON.parse(message.toString()) as T;
  const reader = new ValueReader();
  reader.add(message.subarray(pagesHeadBytes));
  return reader.value as T;
}
