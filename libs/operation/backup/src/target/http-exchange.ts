import { request as requestHttp } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as requestHttps } from 'node:https';
import { Readable } from 'node:stream';
import type { Timers } from '@kiwi/kernel';
import { dialError, dialOptions } from '@kiwi/kernel/names';
import type { HttpRequest } from '@smithy/core/protocols';
import { sdk } from './aws-sdk.ts';

/** An upload shows its progress in steps of this size. */
const stepBytes = 64 * 1024;

interface Answer {
  readonly statusCode: number;
  readonly headers: Record<string, string>;
  readonly pieces: readonly Buffer[];
}

export type Exchange = (request: HttpRequest) => Promise<Answer>;

export class StallError extends Error {}

/** Lets a client of the SDK send its requests through an exchange. */
export function requestHandlerOf(exchange: Exchange) {
  return {
    async handle(request: HttpRequest) {
      const { pieces, ...head } = await exchange(request);
      return { response: { ...head, body: Readable.from(pieces) } };
    },
  };
}

/**
 * Sends a request and reads its whole answer, so that a break within the body is retried too.
 * Unlike the SDK's own handler, it shares the look-ups and the proxy of the node. It follows no
 * redirect, which would carry the session token to another host.
 *
 * @param stallMs it rejects with a `StallError` when no bytes have moved for this long
 */
export function httpExchange(clock: Timers, stallMs: number): Exchange {
  const { buildQueryString } = sdk('@smithy/core/protocols');
  return async (request) => {
    const stall = new AbortController();
    const abort = () =>
      stall.abort(new StallError(`timeout: no bytes have moved for ${stallMs / 1000} s`));
    let cancel = clock.schedule(stallMs, abort);
    const query = buildQueryString(request.query);
    const path = query === '' ? request.path : `${request.path}?${query}`;
    try {
      return await send(request, path, stall.signal, () => {
        cancel();
        cancel = clock.schedule(stallMs, abort);
      });
    } finally {
      cancel();
    }
  };
}

async function send(
  { protocol, hostname, port, method, headers, body }: HttpRequest,
  path: string,
  signal: AbortSignal,
  onProgress: () => void,
): Promise<Answer> {
  const bytes = body instanceof Uint8Array ? body : Buffer.from(String(body ?? ''));
  const host = hostname.replace(/^\[|]$/g, '');
  const options = { ...dialOptions(host), port, path, method, headers, signal };
  const request = (protocol === 'https:' ? requestHttps : requestHttp)(options);
  const upload = Readable.from(inSteps(bytes, onProgress));
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      upload.pipe(request.on('response', resolve).on('error', reject));
    });
    return await readAnswer(answer, onProgress);
  } catch (error) {
    signal.throwIfAborted();
    throw dialError(error as Error);
  } finally {
    // A store may refuse an upload without reading its rest.
    upload.destroy();
    if (!request.writableEnded) request.destroy();
  }
}

function* inSteps(bytes: Uint8Array, onStep: () => void): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += stepBytes) {
    onStep();
    yield bytes.subarray(at, at + stepBytes);
  }
}

async function readAnswer(answer: IncomingMessage, onProgress: () => void): Promise<Answer> {
  onProgress();
  const pieces: Buffer[] = [];
  for await (const piece of answer) {
    pieces.push(piece as Buffer);
    onProgress();
  }
  const headers = Object.entries(answer.headers).map(([name, value]) => [name, String(value)]);
  return { statusCode: answer.statusCode ?? 0, headers: Object.fromEntries(headers), pieces };
}
