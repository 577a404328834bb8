import { RequestParser } from '@kiwi/resp-protocol';
import { followedRedis, followedRelease, isAmong, newestRedis } from './releases.ts';
import type { RedisProgram, Releases } from './releases.ts';

/** Commands to run one after another on an empty server. */
export interface Script {
  readonly name: string;
  readonly commands: readonly (readonly string[])[];
  /** The releases of Redis that answer the whole script as Kiwi does. Default: all. */
  readonly releases?: Releases;
  /** The only server that answers the script as Kiwi does, if `releases` cannot name it. */
  readonly server?: RedisProgram;
}

/** The server whose replies to a script Kiwi must give. */
export function referenceOf({ server, releases = {} }: Script): RedisProgram {
  return server ?? (isAmong(followedRelease, releases) ? followedRedis : newestRedis);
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

/** Creates a {@link script} from each text. The keys are the names. */
export function scripts(texts: Readonly<Record<string, string>>): Script[] {
  return scriptsFor({}, texts);
}

/** Works like {@link scripts}, for what only these releases answer as Kiwi does. */
export function scriptsFor(releases: Releases, texts: Readonly<Record<string, string>>): Script[] {
  return Object.entries(texts).map(([name, text]) => script(name, text, releases));
}

/** Parses a line as an inline command of Redis. */
function parseLine(line: string): readonly string[] {
  const parser = new RequestParser();
  parser.feed(Buffer.from(`${line}\n`, 'latin1'));
  const args = parser.next();
  if (args === null) throw new Error(`not a command: ${line}`);
  return args;
}
