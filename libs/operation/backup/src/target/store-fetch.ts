import { setTimeout as pause } from 'node:timers/promises';
import { exchange } from './http-exchange.ts';

/** How long a request to a store may take. */
export interface RetryPolicy {
  /** An attempt ends when no bytes have moved for this long. */
  readonly timeoutMs: number;
  /** The pause before the first retry. Each further pause is twice as long. */
  readonly pauseMs: number;
}

export const defaultRetryPolicy: RetryPolicy = { timeoutMs: 60_000, pauseMs: 200 };

const attemptsMax = 6;
const stallsMax = 2;
const passingStatuses = [408, 429, 500, 502, 503, 504];
/** The upload was too slow, changed on its way, or met another one. */
const passingCodes = ['RequestTimeout', 'BadDigest', 'ConditionalRequestConflict'];

const advice: Readonly<Record<string, string>> = {
  ExpiredToken:
    'Start Kiwi again with a new AWS_SESSION_TOKEN, or use a role or AWS_SHARED_CREDENTIALS_FILE',
  InvalidObjectState: 'The store has archived this file. Bring it back from the archive first',
};

/** An answer of the store that is no success. */
export class Refusal extends Error {
  readonly status: number;
  readonly isPassing: boolean;

  constructor({ status, headers }: Response, body: string, ownRegion: string) {
    const code = /<Code>(\w+)<\/Code>/.exec(body)?.[1] ?? '';
    const region = headers.get('x-amz-bucket-region') ?? /<Region>([\w-]+)</.exec(body)?.[1];
    const hint =
      region !== undefined && region !== ownRegion
        ? `The bucket is in the region ${region}, not ${ownRegion}. Set backup.region or AWS_REGION`
        : advice[code];
    super(`the store answered ${status} ${code}`.trim() + (hint === undefined ? '' : `. ${hint}`));
    this.status = status;
    this.isPassing = passingStatuses.includes(status) || passingCodes.includes(code);
  }
}

/**
 * A `fetch` for a store. It retries what may pass, which is safe because all requests of a backup
 * are idempotent. It rejects every answer other than a success and 404.
 */
export function storeFetch(region: string, { timeoutMs, pauseMs }: RetryPolicy): typeof fetch {
  return async (url, init) => {
    for (let attempt = 1, stalls = 0; ; attempt++) {
      const stall = new AbortController();
      const timer = setTimeout(() => {
        stalls++;
        stall.abort(new Error(`timeout: no bytes have moved for ${timeoutMs / 1000} s`));
      }, timeoutMs);
      try {
        const response = await exchange(
          new URL(url as string),
          { ...init, signal: stall.signal },
          () => timer.refresh(),
        );
        if (response.ok || response.status === 404) return response;
        throw new Refusal(response, await response.text(), region);
      } catch (error) {
        const isPassing = !(error instanceof Refusal) || error.isPassing;
        if (!isPassing || attempt === attemptsMax || stalls === stallsMax) throw error;
      } finally {
        clearTimeout(timer);
      }
      // The shards of a cluster should not all return at the same moment.
      await pause(pauseMs * 2 ** (attempt - 1) * (0.75 + Math.random() / 2));
    }
  };
}
