import type { CommandTable } from '@kiwi/commands';
import { parseScriptHeader } from './script-header.ts';

/** Longer scripts are not looked through. */
const textBytesMax = 2 ** 16;

/** A token of Lua 5.1. Comments and spaces are tokens, too. */
const token = new RegExp(
  [
    String.raw`--\[(?<comment>=*)\[[^]*?\]\k<comment>\]`,
    String.raw`--[^\r\n]*`,
    String.raw`\[(?<text>=*)\[[^]*?\]\k<text>\]`,
    String.raw`"(?:\\[^]|[^"\\])*"`,
    String.raw`'(?:\\[^]|[^'\\])*'`,
    String.raw`[A-Za-z_]\w*`,
    String.raw`\d[\w.]*`,
    String.raw`\s+`,
    `[^]`,
  ].join('|'),
  'g',
);
const ignored = /^(?:--|\s)/;
const commandName = /^(?<quote>["'])(?<name>\w+)\k<quote>$/;

/** Globals by which a script could reach `redis.call` under another name. */
const detours = new Set(['_G', 'load', 'loadstring']);

/**
 * Whether a script can only read, so that it needs no log entry: it declares `no-writes`, or it
 * names the command in each `redis.call`, and all of them are reads. False if that is not obvious.
 *
 * @param source a script that compiles
 */
export function onlyReads(source: string, commands: CommandTable): boolean {
  const { flags, code } = parseScriptHeader(source);
  if (flags?.includes('no-writes') === true) return true;
  if (code.length > textBytesMax) return false;
  const tokens = (code.match(token) ?? []).filter((one) => !ignored.test(one));
  return tokens.every((one, i) => {
    if (detours.has(one)) return false;
    if (one !== 'redis' && one !== 'server') return true;
    const [dot, member = '', bracket, argument = '', next = ''] = tokens.slice(i + 1, i + 6);
    if (dot !== '.') return false;
    if (member !== 'call' && member !== 'pcall') return true;
    const name = commandName.exec(argument)?.groups?.['name'];
    // Behind another token, the text may be only a part of the name.
    const isWhole = bracket === '(' && (next === ',' || next === ')');
    return isWhole && name !== undefined && isRead(name, commands);
  });
}

/** Any function counts, because scripts often give `redis.call` a shorter name. */
const timeCall = /(?:\(|call)\s*(?:"time"|'time'|\[\[time\]\])(?!\s*,)/i;

/** Whether a script or library has a call of TIME in which it spells out that name. */
export function callsTime(source: string): boolean {
  return timeCall.test(source);
}

function isRead(name: string, commands: CommandTable): boolean {
  const command = commands.find(name);
  if (command === undefined || command.subcommands !== undefined) return false;
  const { flags } = command;
  return (
    flags.includes('readonly') && !flags.includes('may_replicate') && !flags.includes('blocking')
  );
}
