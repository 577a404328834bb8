import { findOtherDirective } from '../redis/other-directives.ts';
import { parseRedisConf, redisConfWord } from '../redis/redis-conf.ts';
import { settingsByFlag, suggestedFlag } from '../schema/names.ts';
import type { Setting } from '../schema/settings.ts';
import type { Findings, Origin } from './findings.ts';
import { removalOf } from './removed-settings.ts';
import { acceptText, acceptTyped } from './setting-value.ts';
import type { ConfigurationFile } from './toml-file.ts';
import { withoutPasswords } from './without-passwords.ts';

/**
 * Accepts a value from a flag, a variable or a line of redis.conf. The name may be any name of a
 * setting, a parameter of CONFIG SET, or a directive that only Redis has. Returns false for other
 * names.
 */
export function acceptNamed(
  name: string,
  words: readonly string[],
  origin: Origin,
  findings: Findings,
): boolean {
  const setting = settingsByFlag.get(name);
  const removal = removalOf(name);
  if (setting !== undefined) acceptSetting(setting, name, words, origin, findings);
  else if (removal !== null) findings.refuse(origin.label, name, removal);
  else if (repeatedDirectives.has(name)) acceptRepeated(name, words, origin, findings);
  else if (findings.parameterNames.includes(name)) acceptParameter(name, words, origin, findings);
  else return acceptOther(name, words.join(' '), origin, findings);
  return true;
}

function acceptSetting(
  setting: Setting,
  name: string,
  words: readonly string[],
  origin: Origin,
  findings: Findings,
): void {
  if (words.length === 0) {
    findings.refuse(origin.label, origin.kind === 'file' ? name : null, 'needs a value');
  } else if (name === 'bind') {
    const { binding, extra } = bindingsOf(words.flatMap((word) => word.trim().split(/\s+/)));
    acceptText(setting, binding, origin, findings);
    findings.values.push({ path: 'server.extra_bindings', value: extra, origin });
  } else if (words.length > 1 && setting.type !== 'list') {
    const text = `takes one value, not ${words.length}; a value with spaces needs quotes`;
    findings.refuse(origin.label, setting.path, text);
  } else {
    const hasLines = setting.type === 'list' && setting.hasLines === true;
    acceptText(setting, words.join(hasLines ? '\n' : ','), origin, findings);
    if (name === 'port') findings.redisPorts.add(origin);
  }
}

function acceptParameter(
  name: string,
  words: readonly string[],
  origin: Origin,
  findings: Findings,
): void {
  const text = words.join(' ');
  const fault = findings.rules?.check(name, text) ?? null;
  if (fault !== null) {
    findings.refuse(origin.label, name, fault);
    return;
  }
  // redis.conf has one line for each class of clients.
  const earlier = findings.parameters.get(name);
  const isContinued = name === 'client-output-buffer-limit' && earlier?.origin.kind === origin.kind;
  const value = isContinued ? `${earlier.value} ${text}` : text;
  findings.parameters.set(name, { value, origin });
}

function acceptOther(name: string, value: string, origin: Origin, findings: Findings): boolean {
  const directive = findOtherDirective(name);
  if (directive === undefined) return false;
  const { instead, harmless, isRefused = false } = directive;
  const subject = origin.kind === 'file' ? name : null;
  if (instead === '') findings.unused.add(name);
  else if (harmless?.test(value) === true) return true;
  else if (isRefused) findings.refuse(origin.label, subject, instead);
  else findings.notice(origin.label, subject, instead);
  return true;
}

/** The directives of which each line adds an item to a setting. */
export const repeatedDirectives: ReadonlyMap<string, Setting> = new Map([
  ['user', settingsByFlag.get('server-users') as Setting],
  ['rename-command', settingsByFlag.get('server-renamed-commands') as Setting],
]);

/** Adds to the items of earlier lines and of weaker sources, as Redis does. */
function acceptRepeated(
  name: string,
  words: readonly string[],
  origin: Origin,
  findings: Findings,
): void {
  const setting = repeatedDirectives.get(name) as Setting;
  if (words.length === 0) {
    findings.refuse(origin.label, name, 'needs a value');
    return;
  }
  const earlier = findings.values.findLast(({ path }) => path === setting.path)?.value ?? [];
  // A variable or a flag may hold the whole line as one word.
  const line = words.length === 1 ? words[0] : words.map(redisConfWord).join(' ');
  acceptTyped(setting, [...(earlier as readonly string[]), line], origin, findings);
}

const allInterfaces: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::*': '::' };

/**
 * Divides the list of `bind` into `server.binding` and `server.extra_bindings`. Redis skips an
 * unavailable address that is marked with `-`, so the first of the others becomes the main one.
 */
function bindingsOf(addresses: readonly string[]): { binding: string; extra: readonly string[] } {
  const hosts = addresses.map((address) =>
    address.replace(/[^-].*/, (host) => allInterfaces[host] ?? host),
  );
  // `::` accepts IPv4 connections, too.
  if (hosts.join(' ') === '0.0.0.0 ::') return { binding: '::', extra: [] };
  const main = hosts.find((host) => !host.startsWith('-')) ?? hosts[0] ?? '';
  return { binding: main.replace(/^-/, ''), extra: hosts.filter((host) => host !== main) };
}

/**
 * Collects the settings of a file in the format of redis.conf. Kiwi's own settings appear there
 * under the names of their flags.
 */
export function readRedisConf(file: ConfigurationFile, findings: Findings): void {
  findings.isRedisConf = true;
  for (const directive of parseRedisConf(file.text)) {
    if (typeof directive === 'number') {
      const text = 'the quotes do not balance, or a word goes on behind its closing quote';
      findings.refuse(`${file.name}:${directive}`, null, text);
      continue;
    }
    const { name, words, line } = directive;
    const label = `${file.name}:${line}`;
    if (!acceptNamed(name, words, { kind: 'file', label }, findings)) {
      const nearest = suggestedFlag(name, findings.parameterNames);
      const hint = nearest === null ? '' : `; did you mean ${nearest}?`;
      findings.refuse(label, null, `unknown directive ${withoutPasswords(name)}${hint}`);
    }
  }
}
