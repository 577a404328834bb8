// The temporary credentials of an IAM role.
import { readFile } from 'node:fs/promises';
import { realClock, withTimeout } from '@kiwi/kernel';
import { invalidError } from '../errors.ts';
import { fixedOptions, sdk } from './aws-sdk.ts';
import type { Credentials, CredentialSource } from './credentials.ts';
import { httpExchange, requestHandlerOf } from './http-exchange.ts';
import { codeOf, describeAnswer, statusOf } from './refusal.ts';
import type { SdkError } from './refusal.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Session = Credentials & { readonly expiration?: Date };
/** Asks for a new session. It makes a new provider each time, because a provider caches. */
type Issuer = () => Promise<Session>;

const timeoutMs = 10_000;
/** Credentials are renewed this long before they expire, but not more often than after a pause. */
const renewalMs = 5 * 60_000;
const pauseMs = 10_000;

/**
 * Returns null if the variables name no role. A role that fails is never replaced by another.
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function roleCredentials(env: Environment, region: string): CredentialSource | null {
  const issuer = webIdentity(env, region) ?? container(env);
  return issuer && Object.assign(cached(issuer), { isRemote: true } as const);
}

function webIdentity(env: Environment, region: string): Issuer | null {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: file, AWS_ROLE_ARN: roleArn } = env;
  if (!file) return null;
  if (!roleArn) throw invalidError('AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN');
  const endpoint = env['AWS_ENDPOINT_URL_STS'] ?? env['AWS_ENDPOINT_URL'];
  if (endpoint !== undefined) checkUrl(endpoint, 'The endpoint of STS');
  const { fromWebToken } = sdk('@aws-sdk/credential-provider-web-identity');
  const clientConfig = {
    ...fixedOptions,
    ...(endpoint === undefined ? {} : { endpoint }),
    region,
    maxAttempts: 1,
    requestHandler: requestHandlerOf(httpExchange(realClock, timeoutMs)),
  };
  const role = { roleArn, roleSessionName: env['AWS_ROLE_SESSION_NAME'] || 'kiwi', clientConfig };
  return async () => ask('STS', fromWebToken({ ...role, webIdentityToken: await tokenIn(file) }));
}

function container(env: Environment): Issuer | null {
  const { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path = '' } = env;
  const url = path === '' ? (env['AWS_CONTAINER_CREDENTIALS_FULL_URI'] ?? '') : '';
  if (path + url === '') return null;
  if (url !== '') checkUrl(url, 'AWS_CONTAINER_CREDENTIALS_FULL_URI');
  // The SDK appends it to the address of ECS's agent, so anything else could continue the host.
  else if (!path.startsWith('/')) {
    throw invalidError('AWS_CONTAINER_CREDENTIALS_RELATIVE_URI must begin with a slash');
  }
  const { fromHttp } = sdk('@aws-sdk/credential-provider-http');
  // An empty option keeps the SDK from taking its value from the process's environment.
  const providerWith = (token: string) =>
    fromHttp({
      awsContainerCredentialsRelativeUri: path,
      awsContainerCredentialsFullUri: url,
      awsContainerAuthorizationToken: token,
      awsContainerAuthorizationTokenFile: '',
      maxRetries: 0,
      timeout: timeoutMs,
    });
  try {
    providerWith('');
  } catch {
    // Without TLS, the token may go only to this machine, or to the agents of ECS and EKS.
    const { hostname } = new URL(url);
    throw invalidError(`AWS_CONTAINER_CREDENTIALS_FULL_URI needs https for the host ${hostname}`);
  }
  const { AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file } = env;
  const { AWS_CONTAINER_AUTHORIZATION_TOKEN: token = '' } = env;
  return async () => ask("the container's agent", providerWith(file ? await tokenIn(file) : token));
}

/** The SDK's own cache drops valid credentials after a refusal, and goes on with expired ones. */
function cached(issuer: Issuer): CredentialSource {
  let known: Session | null = null;
  let expiresMs = 0;
  let renewAtMs = 0;
  let renewal: Promise<Credentials> | null = null;
  const renew = async (): Promise<Credentials> => {
    try {
      const session = await issuer();
      if (session.expiration === undefined) throw new Error('its answer has no Expiration');
      known = session;
      expiresMs = session.expiration.getTime();
    } catch (cause) {
      if (known === null || expiresMs <= Date.now())
        throw new Error('the role gives no credentials', { cause });
    }
    renewAtMs = Math.max(expiresMs - renewalMs, Date.now() + pauseMs);
    return known;
  };
  return async () =>
    known !== null && Date.now() < Math.min(renewAtMs, expiresMs)
      ? known
      : (renewal ??= renew().finally(() => (renewal = null)));
}

/** The platform replaces the token while the node runs. */
async function tokenIn(file: string): Promise<string> {
  const token = (await readFile(file, 'utf8')).trim();
  if (/^[ -~]+$/.test(token)) return token;
  throw new Error(`${file} has no token`);
}

/** Its error has no cause, because those of the SDK and its parsers quote the answer. */
function ask(name: string, provider: () => Promise<Session>): Promise<Session> {
  return withTimeout(realClock, timeoutMs, provider()).catch((error: SdkError) => {
    if (statusOf(error) !== 0) throw new Error(`${name} ${describeAnswer(error)}`);
    if (error.name === 'SyntaxError') throw new Error(`${name} answered with no JSON`);
    throw new Error(`${name}: ${error.message} ${codeOf(error)}`.trim());
  });
}

function checkUrl(text: string, what: string): void {
  if (URL.canParse(text) && /^https?:\/\/[^@]*$/.test(text)) return;
  throw invalidError(`${what} is a URL such as https://host, without a name or password`);
}
