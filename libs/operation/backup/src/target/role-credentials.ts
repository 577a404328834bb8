// The temporary credentials of an IAM role. AWS's providers would add megabytes for two requests.
import { readFile } from 'node:fs/promises';
import { ConfigError, messageOf } from '@kiwi/kernel';
import { awsEndpoint, containerEndpoint } from './aws-endpoints.ts';
import type { Credentials, CredentialSource } from './credentials.ts';
import { exchange } from './http-exchange.ts';

type Fields = Readonly<Record<string, string | undefined>>;
/** Gives the fields of an answer by their names. */
type Fetch = () => Promise<(name: string) => string | undefined>;

const timeoutMs = 10_000;
/** Credentials are renewed this long before they expire, but not more often than after a pause. */
const renewalMs = 5 * 60_000;
const pauseMs = 10_000;
/** Without TLS, the token may go only to this machine, or to the agents of ECS and EKS. */
const plainHosts = /^(?:localhost|127\.[\d.]+|\[::1]|169\.254\.170\.23?|\[fd00:ec2::23])$/;

/**
 * Returns null if the variables name no role. A role that fails is never replaced by another.
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function roleCredentials(env: Fields, region: string): CredentialSource | null {
  const fetch = webIdentity(env, region) ?? container(env);
  return fetch && Object.assign(cached(fetch), { isRemote: true } as const);
}

function webIdentity(env: Fields, region: string): Fetch | null {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: file, AWS_ROLE_ARN: role } = env;
  if (!file) return null;
  if (!role) throw invalid('AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN');
  const endpoint = env['AWS_ENDPOINT_URL_STS'] ?? env['AWS_ENDPOINT_URL'];
  const url = urlOf(endpoint ?? awsEndpoint('sts', region), 'The endpoint of STS');
  return async () => {
    const body = new URLSearchParams({
      Action: 'AssumeRoleWithWebIdentity',
      Version: '2011-06-15',
      RoleArn: role,
      RoleSessionName: env['AWS_ROLE_SESSION_NAME'] || 'kiwi',
      WebIdentityToken: await tokenIn(file),
    });
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const xml = await ask(url, { method: 'POST', headers, body });
    return (name) => new RegExp(`<${name}>\\s*([^<\\s]*)`).exec(xml)?.[1];
  };
}

function container(env: Fields): Fetch | null {
  const endpoint = containerEndpoint(env);
  if (endpoint === null) return null;
  const { name } = endpoint;
  const url = urlOf(endpoint.url, name);
  if (url.protocol === 'http:' && !plainHosts.test(url.hostname))
    throw invalid(`${name} needs https for the host ${url.hostname}`);
  const { AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file } = env;
  return async () => {
    const authorization = file ? await tokenIn(file) : env['AWS_CONTAINER_AUTHORIZATION_TOKEN'];
    const text = await ask(url, { method: 'GET', headers: authorization ? { authorization } : {} });
    // The error of the parser would quote the secrets.
    const fields = (await new Response(text).json().catch(() => null)) as Fields | null;
    return (field) => fields?.[field.replace('Session', '')];
  };
}

function cached(fetch: Fetch): CredentialSource {
  let known: (Credentials & { readonly expiresMs: number }) | null = null;
  let renewAtMs = 0;
  let renewal: Promise<Credentials> | null = null;
  const renew = async (): Promise<Credentials> => {
    try {
      known = credentialsOf(await fetch());
    } catch (cause) {
      if (known === null || known.expiresMs <= Date.now())
        throw new Error('the role gives no credentials', { cause });
    }
    renewAtMs = Math.max(known.expiresMs - renewalMs, Date.now() + pauseMs);
    return known;
  };
  return async () =>
    known !== null && Date.now() < Math.min(renewAtMs, known.expiresMs)
      ? known
      : (renewal ??= renew().finally(() => (renewal = null)));
}

function credentialsOf(field: (name: string) => string | undefined) {
  const [accessKey = '', secretKey = '', sessionToken = '', expiration = ''] = [
    'AccessKeyId',
    'SecretAccessKey',
    'SessionToken',
    'Expiration',
  ].map((name) => {
    const value = field(name) ?? '';
    if (/^[!-~]+$/.test(value)) return value;
    throw new Error(`its answer has no ${name}`);
  });
  const expiresMs = Date.parse(expiration);
  if (Number.isNaN(expiresMs)) throw new Error('its answer has no valid Expiration');
  return { accessKey, secretKey, sessionToken, expiresMs };
}

/** The platform replaces the token while the node runs. */
async function tokenIn(file: string): Promise<string> {
  const token = (await readFile(file, 'utf8')).trim();
  if (/^[ -~]+$/.test(token)) return token;
  throw new Error(`${file} has no token`);
}

async function ask(url: URL, request: RequestInit): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs);
  const response = await exchange(url, { ...request, signal }, () => undefined).catch(
    (cause: unknown) => Promise.reject(new Error(`${url.host}: ${messageOf(cause)}`, { cause })),
  );
  const text = await response.text();
  if (response.ok) return text;
  const [, code = ''] = /<Code>(\w+)</.exec(text) ?? [];
  throw new Error(`${url.host} answered ${response.status} ${code}`.trim());
}

function urlOf(text: string, what: string): URL {
  if (URL.canParse(text) && /^https?:\/\/[^@]*$/.test(text)) return new URL(text);
  throw invalid(`${what} is a URL such as https://host, without a name or password`);
}

const invalid = (message: string) => new ConfigError('KIWI_BACKUP_INVALID', message);
