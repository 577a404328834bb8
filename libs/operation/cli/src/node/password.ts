import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { hostAndPort, needsPassword } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';

/** These variables keep passwords out of the process list. */
export const kiwiPassword = 'REDISCLI_AUTH';
export const sourcePassword = 'SOURCE_AUTH';

/** Adds the password that an address lacks, from a variable or from the terminal. */
export async function withPassword(
  address: ServerAddress,
  variable: string,
  environment: CliEnvironment,
): Promise<ServerAddress> {
  const password = address.password ?? environment.env[variable] ?? null;
  if (password !== null || !(await needsPassword(address))) return { ...address, password };
  return { ...address, password: await askPassword(hostAndPort(address), variable, environment) };
}

/** Asks on the terminal, without showing what is typed. */
async function askPassword(
  server: string,
  variable: string,
  environment: CliEnvironment,
): Promise<string> {
  const input = environment.stdin();
  if (input.isTTY !== true) {
    throw new CliError(`${server} wants a password. Set the variable ${variable}.`);
  }
  environment.stderr.write(`Password of ${server}: `);
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input, output: silent, terminal: true });
  try {
    return await terminal.question('');
  } finally {
    terminal.close();
    environment.stderr.write('\n');
  }
}
