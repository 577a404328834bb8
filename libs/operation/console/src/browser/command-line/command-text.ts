import { isError } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { byteStringOf, hexEscape, shown, textOf } from '../view/byte-text.ts';

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
const linesMax = 2_000;
const charactersMax = 100_000;

/** Splits a line into byte strings, with the quoting of redis-cli. Null if a quote is wrong. */
export function parseLine(line: string): Command | null {
  const bytes = byteStringOf(line).replace(/^[ \t]+/, '');
  const argument = /([^ \t"']*)(?:"((?:\\.|[^\\"])*)"|'((?:\\'|\\(?!')|[^\\'])*)')?(?:[ \t]+|$)/sy;
  const args: string[] = [];
  while (argument.lastIndex < bytes.length) {
    const match = argument.exec(bytes);
    if (match === null) return null;
    const [, plain = '', double = '', single = ''] = match;
    args.push(plain + unescaped(double) + single.replaceAll("\\'", "'"));
  }
  return args;
}

const unescaped = (text: string): string =>
  text.replace(/\\(x[\da-fA-F]{2}|.)/gs, (_, code: string) =>
    code.length > 1 ? String.fromCharCode(parseInt(code.slice(1), 16)) : (escapes[code] ?? code),
  );

/** A byte string in a form that `parseLine` reads back. */
function quoted(bytes: string): string {
  const escaped = bytes.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r');
  return `"${textOf(escaped) ?? escaped.replace(/[^ -~]/g, hexEscape)}"`;
}

/** These reply with a report for people, whose lines are shown as lines. */
const reports = /^(info|lolwut|ft\.explain|(client|cluster) (list|info|nodes)|latency|memory) /i;

/** A reply in the style of redis-cli. A long one is truncated, and says so. */
export function replyText(command: Command, reply: CommandReply): string {
  const isReport = typeof reply === 'string' && reports.test(`${command.slice(0, 2).join(' ')} `);
  const lines: string[] = [];
  let room = charactersMax;
  for (const line of isReport ? reply.split(/\r?\n/).map(shown) : linesOf(reply)) {
    if (lines.length < linesMax) lines.push(line.slice(0, room));
    else room = -1;
    room -= line.length;
    if (room < 0) return `${lines.join('\n')}\n… The rest of this reply is too long to show.`;
  }
  return lines.join('\n');
}

function* linesOf(reply: CommandReply): Generator<string> {
  if (reply === null) yield '(nil)';
  else if (typeof reply === 'number') yield `(integer) ${reply}`;
  else if (typeof reply === 'string') yield reply === 'OK' ? reply : quoted(beginning(reply));
  else if (isError(reply)) yield `(error) ${shown(reply.error)}`;
  else if (reply.length === 0) yield '(empty array)';
  else {
    const width = `${reply.length}) `.length;
    for (const [i, item] of reply.entries()) {
      let label = `${i + 1}) `;
      for (const line of linesOf(item)) {
        yield label.padStart(width) + line;
        label = '';
      }
    }
  }
}

/** More bytes than can be shown, up to the end of a UTF-8 character. */
function beginning(bytes: string): string {
  const end = 4 * charactersMax;
  return bytes.slice(0, end) + (/^[\x80-\xbf]*/.exec(bytes.slice(end, end + 3))?.[0] ?? '');
}
