import { request as requestHttp } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as requestHttps } from 'node:https';
import { Readable } from 'node:stream';
import { dialError, dialOptions } from '@kiwi/kernel/names';

/** An upload shows its progress in steps of this size. */
const stepBytes = 64 * 1024;

/**
 * Sends one request and reads its whole answer, because the connection may also break within the
 * body. Unlike `fetch`, it shares the look-ups of the node. It follows no redirect, which would
 * carry the session token to another host.
 */
export async function exchange(
  url: URL,
  { method, headers, body, signal }: RequestInit & { readonly signal: AbortSignal },
  onProgress: () => void,
): Promise<Response> {
  const bytes =
    body instanceof Uint8Array ? body : Buffer.from(await new Response(body).arrayBuffer());
  const request = (url.protocol === 'https:' ? requestHttps : requestHttp)(url, {
    method,
    headers: { 'user-agent': 'kiwi', ...Object.fromEntries(new Headers(headers)) },
    lookup: dialOptions(url.hostname).lookup,
    signal,
  });
  if (bytes.length > 0) request.setHeader('content-length', bytes.length);
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      Readable.from(inSteps(bytes, onProgress)).pipe(
        request.on('response', resolve).on('error', reject),
      );
    });
    return await responseOf(answer, onProgress);
  } catch (error) {
    signal.throwIfAborted();
    throw dialError(error as Error);
  } finally {
    // A store may refuse an upload without reading its rest.
    if (!request.writableEnded) request.destroy();
  }
}

function* inSteps(bytes: Uint8Array, onStep: () => void): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += stepBytes) {
    onStep();
    yield bytes.subarray(at, at + stepBytes);
  }
}

async function responseOf(answer: IncomingMessage, onProgress: () => void): Promise<Response> {
  onProgress();
  const pieces: Buffer[] = [];
  for await (const piece of answer) {
    pieces.push(piece as Buffer);
    onProgress();
  }
  return new Response(pieces.length === 0 ? null : Buffer.concat(pieces), {
    status: answer.statusCode ?? 0,
    headers: Object.entries(answer.headers).map(([name, value]): [string, string] => [
      name,
      String(value),
    ]),
  });
}
