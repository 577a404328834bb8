import { readFile } from 'node:fs/promises';

export interface Credentials {
  readonly accessKey: string;
  readonly secretKey: string;
  /** Only temporary credentials have a token. Otherwise it is empty. */
  readonly sessionToken: string;
}

/** Gives the credentials for the next request. */
export interface CredentialSource {
  (): Promise<Credentials>;
  /** Whether it asks another host. */
  readonly isRemote?: true;
}

/** Reads a profile of AWS's credentials file at each call, so that another program can renew it. */
export function credentialsFile(path: string, profile: string): CredentialSource {
  let last: Credentials | null = null;
  return async () => {
    try {
      last = credentialsOf(await readFile(path, 'utf8'), profile);
    } catch (cause) {
      // The other program may be writing the file. The store says when the last keys have expired.
      if (last === null) throw new Error(`${path} gives no credentials`, { cause });
    }
    return last;
  };
}

function credentialsOf(text: string, profile: string): Credentials {
  const section = text.split(/^\s*\[/m).find((one) => one.startsWith(`${profile}]`)) ?? '';
  const valueOf = (name: string): string =>
    new RegExp(`^[ \\t]*${name}[ \\t]*=[ \\t]*([!-~]+)`, 'im').exec(section)?.[1] ?? '';
  const accessKey = valueOf('aws_access_key_id');
  const secretKey = valueOf('aws_secret_access_key');
  if (accessKey === '' || secretKey === '') {
    throw new Error(`the profile [${profile}] needs aws_access_key_id and aws_secret_access_key`);
  }
  return { accessKey, secretKey, sessionToken: valueOf('aws_session_token') };
}
