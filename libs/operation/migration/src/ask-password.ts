import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { transferError } from '@kiwi/kernel';

/**
 * Asks on the terminal, without showing what is typed. `variable` is the alternative for scripts.
 */
export async function askPassword(whose: string, variable: string): Promise<string> {
  if (!process.stdin.isTTY) {
    throw transferError(`${whose} wants a password. Set the variable ${variable}.`);
  }
  process.stderr.write(`Password of ${whose}: `);
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output: silent, terminal: true });
  try {
    return await terminal.question('');
  } finally {
    terminal.close();
    process.stderr.write('\n');
  }
}
