import { parse, TomlError } from 'smol-toml';
import { sections, settings, settingsOf } from '../schema/settings.ts';
import { suggestion } from '../nearest-name.ts';
import type { Findings } from './findings.ts';
import { acceptTyped, describe } from './setting-value.ts';
import { acceptNamed } from './named-value.ts';
import { removalOf } from './removed-settings.ts';
import { tidyToml } from './tidy-toml.ts';

/** A configuration file that the application has read. */
export interface ConfigurationFile {
  /** The name of the file in messages. */
  readonly name: string;
  readonly text: string;
}

/**
 * The section with Redis's names: parameters of CONFIG SET, and directives as in redis.conf. CONFIG
 * REWRITE writes to it.
 */
const parametersSection = 'parameters';

/** Collects the settings of a TOML file; unknown names and wrong values become faults. */
export function readTomlFile(file: ConfigurationFile, findings: Findings): void {
  const text = tidyToml(file.text);
  const document = parseToml(text, file.name, findings);
  if (document === null) return;
  const lines = locateKeys(text);
  const where = (path: string) => {
    const line = lines.get(path);
    return line === undefined ? file.name : `${file.name}:${line}`;
  };
  for (const [name, content] of Object.entries(document)) {
    if (!Object.hasOwn(sections, name) && name !== parametersSection) {
      findings.refuse(where(name), null, unknownTopLevel(name, content));
    } else if (!isTable(content)) {
      const found = `found ${describe(content)}; allowed: a section, written [${name}]`;
      findings.refuse(where(name), name, found);
    } else if (name !== parametersSection) {
      readSection(name, content, where, findings);
    }
  }
  // Last, because values changed by CONFIG SET take precedence.
  const parameters = document[parametersSection];
  if (isTable(parameters)) readParameters(parameters, where, findings);
}

function readParameters(
  content: Readonly<Record<string, unknown>>,
  where: (path: string) => string,
  findings: Findings,
): void {
  for (const [name, value] of Object.entries(content)) {
    const path = `${parametersSection}.${name}`;
    const origin = { kind: 'file', label: where(path) } as const;
    if (typeof value === 'object') {
      // The items of a list may be passwords.
      const found = `found ${Array.isArray(value) ? 'a list' : describe(value)}; allowed: a string or a number`;
      findings.refuse(origin.label, path, found);
    } else if (!acceptNamed(name.toLowerCase(), [String(value)], origin, findings)) {
      const text = `unknown parameter${suggestion(name, findings.parameterNames)}`;
      if (findings.rules === null) findings.parameters.set(name, { value: String(value), origin });
      else findings.refuse(origin.label, path, text);
    }
  }
}

function readSection(
  section: string,
  content: Readonly<Record<string, unknown>>,
  where: (path: string) => string,
  findings: Findings,
): void {
  const known = settingsOf(section);
  for (const [key, raw] of Object.entries(content)) {
    const path = `${section}.${key}`;
    const setting = known.find((candidate) => candidate.key === key);
    if (setting !== undefined) {
      acceptTyped(setting, raw, { kind: 'file', label: where(path) }, findings);
      continue;
    }
    const hint = findings.parameterNames.includes(key)
      ? `; it belongs to [${parametersSection}]`
      : keyHint(key, section);
    findings.refuse(where(path), path, removalOf(path) ?? `unknown key${hint}`);
  }
}

/**
 * Suggests the settings that Redis or users call by this name, otherwise the most similar key of
 * the section.
 */
function keyHint(key: string, section: string | null): string {
  const wanted = key.toLowerCase().replaceAll('_', '-');
  const meant = settings.filter(
    (setting) =>
      setting.key === key || setting.redisName === wanted || setting.synonyms?.includes(wanted),
  );
  if (meant.length > 0) {
    const names = meant.map((setting) =>
      setting.section === section ? setting.key : setting.path,
    );
    return `; did you mean ${names.join(' or ')}?`;
  }
  const known = settingsOf(section).map((setting) => setting.key);
  return suggestion(key, known);
}

function unknownTopLevel(name: string, content: unknown): string {
  if (!isTable(content)) return `unknown key ${name} outside of any section${keyHint(name, null)}`;
  const names = Object.keys(sections).map((section) => `[${section}]`);
  return `unknown section [${name}]${suggestion(`[${name}]`, names)}`;
}

function parseToml(
  text: string,
  name: string,
  findings: Findings,
): Readonly<Record<string, unknown>> | null {
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const { line, column } = error;
    findings.refuse(`${name}:${line}:${column}`, null, `not valid TOML: ${reasonOf(error, text)}`);
    return null;
  }
}

/**
 * The parser's reason, with the correct way to write what was probably meant. It never contains the
 * line itself, which may hold a password.
 */
function reasonOf({ message, line }: TomlError, text: string): string {
  const reason = message.split('\n')[0]?.replace(/^Invalid TOML document: /, '') ?? '';
  const content = text.split('\n')[line - 1] ?? '';
  if (/^\s*[\w-]+\s*(:|\s[^=]*$)/.test(content)) return `${reason}; write key = value`;
  if (/^[^"]*"[^"]*$|^[^']*'[^']*$/.test(content)) return 'a quote is missing';
  if (/=\s*(["']).*\1\s*,/.test(content)) return `${reason}; put a list in square brackets`;
  if (/=\s*[^"'\s]/.test(content)) return `${reason}; put text in double quotes`;
  return reason;
}

function isTable(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date)
  );
}

/**
 * Line numbers of `[section]` and `key =` for messages, because the TOML parser does not give
 * positions. Keys in inline tables are not found. Messages then name only the file.
 */
function locateKeys(text: string): ReadonlyMap<string, number> {
  const lines = new Map<string, number>();
  let section = '';
  text.split(/\r?\n/).forEach((line, number) => {
    const header = /^\s*\[\s*([\w.-]+)\s*\]/.exec(line)?.[1];
    const key = /^\s*([\w.-]+)\s*=/.exec(line)?.[1];
    if (header !== undefined) section = header;
    const path = header ?? (section === '' ? key : `${section}.${key}`);
    if (path !== undefined && (header ?? key) !== undefined && !lines.has(path)) {
      lines.set(path, number + 1);
    }
  });
  return lines;
}
