import { setTimeout as pause } from 'node:timers/promises';

/** How long a request to a store may take. */
export interface RetryPolicy {
  /** The time limit of one attempt. The largest one carries a few MiB. */
  readonly timeoutMs: number;
  /** The pause before the first retry. Each further pause is twice as long. */
  readonly pauseMs: number;
}

export const defaultRetryPolicy: RetryPolicy = { timeoutMs: 60_000, pauseMs: 200 };

const attemptsMax = 6;
const passingStatuses = [408, 429, 500, 502, 503, 504];
/** The upload was too slow, or changed on its way. */
const passingCodes = ['RequestTimeout', 'BadDigest'];

const advice: Readonly<Record<string, string>> = {
  ExpiredToken: 'Start Kiwi again with a new AWS_SESSION_TOKEN, or use a key that does not expire',
  InvalidObjectState: 'The store has archived this file. Bring it back from the archive first',
};

/** An answer of the store that is no success. */
class Refusal extends Error {
  readonly isPassing: boolean;

  constructor({ status, headers }: Response, body: string, ownRegion: string) {
    const code = /<Code>(\w+)<\/Code>/.exec(body)?.[1] ?? '';
    const region = headers.get('x-amz-bucket-region') ?? /<Region>([\w-]+)</.exec(body)?.[1];
    const hint =
      region !== undefined && region !== ownRegion
        ? `The bucket is in the region ${region}, not ${ownRegion}. Set backup.region or AWS_REGION`
        : advice[code];
    super(`the store answered ${status} ${code}`.trim() + (hint === undefined ? '' : `. ${hint}`));
    this.isPassing = passingStatuses.includes(status) || passingCodes.includes(code);
  }
}

/**
 * A `fetch` for a store. It retries what may pass, which is safe because all requests of a backup
 * are idempotent. It rejects every answer other than a success and 404.
 */
export function storeFetch(region: string, { timeoutMs, pauseMs }: RetryPolicy): typeof fetch {
  return async (url, init) => {
    const deadlineMs = performance.now() + 2 * timeoutMs;
    for (let attempt = 1; ; attempt++) {
      try {
        const signal = AbortSignal.timeout(timeoutMs);
        // A redirect would carry the session token to another host.
        const response = await fetch(url, { ...init, signal, redirect: 'manual' });
        const { ok, status, headers } = response;
        if (!ok && status !== 404) throw new Refusal(response, await response.text(), region);
        // The connection may also break within the body.
        const body = await response.arrayBuffer();
        return new Response(body.byteLength === 0 ? null : body, { status, headers });
      } catch (error) {
        const isPassing = !(error instanceof Refusal) || error.isPassing;
        if (!isPassing || attempt === attemptsMax || performance.now() >= deadlineMs) throw error;
      }
      // The shards of a cluster should not all return at the same moment.
      await pause(pauseMs * 2 ** (attempt - 1) * (0.75 + Math.random() / 2));
    }
  };
}
