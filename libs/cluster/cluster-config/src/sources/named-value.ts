import { pathOf } from '../schema/setting.ts';
import { settingsByFlag } from '../schema/names.ts';
import type { Setting } from '../schema/setting.ts';
import { bindingsOf } from '../redis/bind-addresses.ts';
import { findOtherDirective } from '../redis/other-directives.ts';
import { acceptRepeated, repeatedDirectives } from '../redis/repeated-directives.ts';
import type { Findings } from '../validation/findings.ts';
import { acceptText } from '../validation/setting-value.ts';
import type { Origin } from './origin.ts';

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
  if (setting !== undefined) acceptSetting(setting, name, words, origin, findings);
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
    findings.refuse(origin.label, pathOf(setting), text);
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
