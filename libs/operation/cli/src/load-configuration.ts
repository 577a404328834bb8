import { readFile } from 'node:fs/promises';
import { decodeText, parseConfig, withoutPasswords } from '@kiwi/cluster-config';
import type { Configuration, ConfigurationFile } from '@kiwi/cluster-config';
import { ConfigError } from '@kiwi/kernel';
import type { CliEnvironment } from './cli-environment.ts';

/**
 * Reads the specified file, if any, and merges it with environment and flags.
 * @throws ConfigError when the file cannot be read or the configuration is invalid
 */
export async function loadConfiguration(
  file: string | null,
  argv: readonly string[],
  environment: CliEnvironment,
): Promise<Configuration> {
  const parameterRules = await environment.parameterRules();
  return parseConfig({ ...(await readFiles(file)), env: environment.env, argv, parameterRules });
}

/**
 * Reads the configuration for a command that asks a running node. It does not check the parameters
 * of CONFIG SET, because their rules take longer to load than the node to answer.
 */
export async function loadClientConfiguration(
  file: string | null,
  environment: CliEnvironment,
  argv: readonly string[] = [],
): Promise<Configuration> {
  const sources = { ...(await readFiles(file)), env: environment.env, argv, isForClient: true };
  try {
    return parseConfig(sources);
  } catch {
    // The environment may contain such parameters.
    return parseConfig({ ...sources, parameterRules: await environment.parameterRules() });
  }
}

async function readFiles(file: string | null): Promise<{ readonly file?: ConfigurationFile }> {
  return file === null ? {} : { file: { name: file, text: await readText(file) } };
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file (--help lists the flags)',
  EISDIR: 'it is a directory',
  ENXIO: 'it is a socket, or a descriptor that this process has not inherited',
  EACCES: 'this user has no permission',
};

async function readText(file: string): Promise<string> {
  try {
    return decodeText(await readFile(file));
  } catch (cause) {
    const { code = '', message } = cause as NodeJS.ErrnoException;
    const text = `the configuration file ${withoutPasswords(file)} cannot be read: ${reasons[code] ?? message}`;
    throw new ConfigError('KIWI_CONFIG_UNREADABLE', text, { cause });
  }
}
