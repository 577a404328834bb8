import { access, constants } from 'node:fs/promises';
import { sdk } from './aws-sdk.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** Only temporary credentials have a token. */
  readonly sessionToken?: string;
}

/** Gives the credentials for the next request. */
export interface CredentialSource {
  (): Promise<Credentials>;
  /** Whether it asks another host. */
  readonly isRemote?: true;
}

/**
 * Reads a profile of AWS's credentials file at each call, so that another program can renew it.
 * The SDK's `fromIni` would also obey a profile that names a program, a role or a metadata service.
 */
export function credentialsFile(path: string, profile: string): CredentialSource {
  const { loadSharedConfigFiles } = sdk('@smithy/core/config');
  const read = async (): Promise<Credentials> => {
    const files = { filepath: path, configFilepath: path, ignoreCache: true };
    const keys = (await loadSharedConfigFiles(files)).credentialsFile[profile] ?? {};
    const { aws_access_key_id: accessKeyId, aws_secret_access_key: secretAccessKey } = keys;
    if (accessKeyId && secretAccessKey) {
      return { accessKeyId, secretAccessKey, sessionToken: keys['aws_session_token'] ?? '' };
    }
    // The SDK takes a file that it cannot read for an empty one.
    await access(path, constants.R_OK);
    throw new Error(`the profile [${profile}] needs aws_access_key_id and aws_secret_access_key`);
  };
  let last: Credentials | null = null;
  return async () => {
    try {
      last = await read();
    } catch (cause) {
      // The other program may be writing the file. The store says when the last keys have expired.
      if (last === null) throw new Error(`${path} gives no credentials`, { cause });
    }
    return last;
  };
}
