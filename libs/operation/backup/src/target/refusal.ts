/** What the SDK adds to an error that has come with an answer. */
export interface SdkError extends Error {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly headers: Readonly<Record<string, string>> };
  readonly Code?: unknown;
  readonly Region?: unknown;
}

const advice = new Map([
  [
    'ExpiredToken',
    'Start Kiwi again with a new AWS_SESSION_TOKEN, or use a role or AWS_SHARED_CREDENTIALS_FILE',
  ],
  ['InvalidObjectState', 'The store has archived this file. Bring it back from the archive first'],
]);

/** The status of the answer, or 0 if none has come. */
export const statusOf = (error: SdkError): number => error.$metadata?.httpStatusCode ?? 0;

/** The code in the answer, such as `NoSuchKey`, or an empty string. */
export const codeOf = ({ Code }: SdkError): string => wordOf(Code);

/** Says what an answer was. Its other fields stay out, because they may repeat the credentials. */
export function describeAnswer(error: SdkError): string {
  const status = statusOf(error);
  const what = status < 300 ? 'with an incomplete or foreign document' : codeOf(error);
  return `answered ${status} ${what}`.trim();
}

export function describeRefusal(error: SdkError, ownRegion: string): string {
  const region = wordOf(error.$response?.headers['x-amz-bucket-region'] ?? error.Region);
  const hint =
    region !== '' && region !== ownRegion
      ? `The bucket is in the region ${region}, not ${ownRegion}. Set backup.region or AWS_REGION`
      : advice.get(codeOf(error));
  return `the store ${describeAnswer(error)}${hint === undefined ? '' : `. ${hint}`}`;
}

const wordOf = (value: unknown): string =>
  typeof value === 'string' && /^[\w-]+$/.test(value) ? value : '';
