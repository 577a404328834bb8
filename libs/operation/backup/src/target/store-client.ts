import type { ListObjectsV2Output, S3Client } from '@aws-sdk/client-s3';
import type { HttpRequest } from '@smithy/core/protocols';
import { fixedOptions, sdk } from './aws-sdk.ts';
import type { CredentialSource } from './credentials.ts';
import { requestHandlerOf, StallError } from './http-exchange.ts';
import type { Exchange } from './http-exchange.ts';
import { codeOf, statusOf } from './refusal.ts';
import type { SdkError } from './refusal.ts';

export interface StoreOptions {
  /** Without it, the store is Amazon S3. */
  readonly endpoint?: string | undefined;
  readonly region: string;
  /** Whether the bucket is in the host of a URL, and not in its path. */
  readonly isVirtual?: boolean;
  readonly credentials: CredentialSource;
  readonly exchange: Exchange;
  /** The pause before the first retry. Each further pause is twice as long. */
  readonly pauseMs?: number;
}

const attemptsMax = 6;
const stallsMax = 2;
/** The upload changed on its way, or met another one. */
const passingCodes = ['BadDigest', 'ConditionalRequestConflict'];
const pageStart = /^\s*<(?:\?xml|error|!doctype|html)\b/i;

/** It retries what may pass, which is safe because all requests of a backup are idempotent. */
export function storeClient(options: StoreOptions): S3Client {
  const { endpoint, region, isVirtual = false, credentials, exchange, pauseMs = 200 } = options;
  const { ConfiguredRetryStrategy } = sdk('@smithy/core/retry');
  const client = new (sdk('@aws-sdk/client-s3').S3Client)({
    ...fixedOptions,
    ...(endpoint === undefined ? {} : { endpoint }),
    region,
    forcePathStyle: !isVirtual,
    useArnRegion: false,
    disableS3ExpressSessionAuth: true,
    // The client would keep credentials that have not expired, but only their source knows more.
    credentials: async () => ({ ...(await credentials()), expiration: new Date(0) }),
    requestHandler: requestHandlerOf(refusingPages(exchange)),
    expectContinueHeader: false,
    // Many stores reject the newer checksums. An upload has its MD5, and each file its own check.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    maxAttempts: attemptsMax,
    // The shards of a cluster should not all return at the same moment.
    retryStrategy: new ConfiguredRetryStrategy(
      attemptsMax,
      (retry) => pauseMs * 2 ** (retry - 1) * (0.75 + Math.random() / 2),
    ),
  });
  // The SDK accepts only regions that fit into a host name. Other stores have any, such as eu_west.
  if (endpoint !== undefined) client.config.region = () => Promise.resolve(region);
  simplifyRequests(client);
  retryPassingFailures(client);
  return client;
}

function simplifyRequests(client: S3Client): void {
  client.middlewareStack.add(
    (next) => (args) => {
      const { headers, query } = args.request as HttpRequest;
      // The SDK would hash a whole upload at once, while clients wait. Its MD5 is signed.
      headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
      // This parameter only repeats the operation, and another store need not know it.
      delete query['x-id'];
      return next(args);
    },
    { step: 'build' },
  );
}

/** Adds to the failures that the SDK retries by itself, such as 429 and 503. */
function retryPassingFailures(client: S3Client): void {
  client.middlewareStack.add(
    (next, { commandName }) => {
      let stalls = 0;
      return async (args) => {
        try {
          const result = await next(args);
          const isList = commandName === 'ListObjectsV2Command';
          if (isList && !isListing(result.output as ListObjectsV2Output)) throw foreignAnswer(200);
          return result;
        } catch (error) {
          if (error instanceof StallError ? ++stalls < stallsMax : mayPass(error as SdkError)) {
            Object.assign(error as SdkError, { $retryable: {} });
          }
          throw error;
        }
      };
    },
    { step: 'deserialize', priority: 'high' },
  );
}

/** Below 300, there was no answer, or a success that cannot be read. */
function mayPass(error: SdkError): boolean {
  return statusOf(error) < 300 || statusOf(error) === 408 || passingCodes.includes(codeOf(error));
}

/** The SDK reads an empty body, or any well-formed document, as a listing without files. */
function isListing({ IsTruncated, NextContinuationToken }: ListObjectsV2Output): boolean {
  return IsTruncated === false || (IsTruncated === true && Boolean(NextContinuationToken));
}

/**
 * The SDK takes an error or a proxy's page with status 200 for a file, or for a finished write. A
 * file may begin like such a page, but comes with its ETag.
 */
function refusingPages(exchange: Exchange): Exchange {
  return async (request) => {
    const answer = await exchange(request);
    const { statusCode, headers, pieces } = answer;
    if (statusCode >= 300 || 'etag' in headers || 'list-type' in request.query) return answer;
    if (pageStart.test(Buffer.concat(pieces, 64).toString())) throw foreignAnswer(statusCode);
    return answer;
  };
}

function foreignAnswer(httpStatusCode: number): SdkError {
  return Object.assign(new Error('no answer of a store'), { $metadata: { httpStatusCode } });
}
