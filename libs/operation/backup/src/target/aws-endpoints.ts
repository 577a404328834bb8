import { ConfigError } from '@kiwi/kernel';

/** ECS names only a path, and serves it at this address. */
const ecsAgent = 'http://169.254.170.2';

export function awsEndpoint(service: 's3' | 'sts', region: string): string {
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
  return `https://${service}.${region}.${domain}`;
}

/**
 * Where a container gets the credentials of its role, and the variable that says so.
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function containerEndpoint(
  env: Readonly<Record<string, string | undefined>>,
): { readonly name: string; readonly url: string } | null {
  const relative = 'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI';
  const full = 'AWS_CONTAINER_CREDENTIALS_FULL_URI';
  const path = env[relative];
  if (!path) return env[full] ? { name: full, url: env[full] } : null;
  // Anything else could continue the host name.
  if (path.startsWith('/')) return { name: relative, url: ecsAgent + path };
  throw new ConfigError('KIWI_BACKUP_INVALID', `${relative} must begin with a slash`);
}
