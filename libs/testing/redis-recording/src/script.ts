import { RequestParser } from '@kiwi/resp-protocol';
import type { Releases } from './releases.ts';

/** Commands to run one after another on an empty server. */
export interface Script {
  readonly name: string;
  readonly commands: readonly (readonly string[])[];
  /** The releases of Redis that answer the whole script as Kiwi does. Default: all. */
  readonly releases?: Releases;
}

/**
 * Creates a script from text with one command per line, quoted as in redis-cli: `SET key "a\x00b"`.
 * Empty lines and lines that begin with `#` are skipped. Write the text with `String.raw` to keep
 * its backslashes.
 */
export function script(name: string, text: string, releases: Releases = {}): Script {
  const lines = text.split('\n').map((line) => line.trim());
  const commands = lines.filter((line) => line !== '' && !line.startsWith('#')).map(parseLine);
  return { name, commands, releases };
}

/** Parses a line as an inline command of Redis. */
function parseLine(line: string): readonly string[] {
  const parser = new RequestParser();
  parser.feed(Buffer.from(`${line}\n`, 'latin1'));
  const args = parser.next();
  if (args === null) throw new Error(`not a command: ${line}`);
  return args;
}
