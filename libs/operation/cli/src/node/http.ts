import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { TlsFiles } from '@kiwi/redis-client';

export interface HttpRequest {
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly timeoutMs: number;
  readonly tls?: TlsFiles | undefined;
}

export interface HttpAnswer {
  readonly status: number;
  readonly text: string;
}

/** Sends one request. Unlike `fetch`, it accepts every port. */
export function send(url: URL, options: HttpRequest): Promise<HttpAnswer> {
  const { method, headers, body, timeoutMs, tls } = options;
  const request = url.protocol === 'https:' ? requestHttps : requestHttp;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const onError = (error: Error): void =>
      reject(signal.aborted ? new Error(`no answer within ${timeoutMs / 1000} s`) : error);
    const sent = request(url, { ...tls, method, headers, signal, agent: false }, (response) => {
      const pieces: Buffer[] = [];
      response.on('data', (piece: Buffer) => pieces.push(piece));
      response.on('error', onError);
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, text: Buffer.concat(pieces).toString() }),
      );
    });
    sent.on('error', onError);
    sent.end(body);
  });
}
