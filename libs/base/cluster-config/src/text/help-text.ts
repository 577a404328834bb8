import type { Configuration } from '../configuration.ts';
import { allowedText, defaultLiteral, tomlLiteral } from '../schema/literals.ts';
import { environmentNameOf, flagNamesOf } from '../schema/names.ts';
import { sections, settingsOf } from '../schema/settings.ts';
import type { Setting } from '../schema/settings.ts';
import { actionFlags } from '../sources/command-line.ts';
import { configFileVariable } from '../sources/environment.ts';
import type { EffectiveSetting } from '../sources/findings.ts';

const indent = '      ';
const width = 92;
const sampleWidth = 98;

/** The output of `--help`. */
export function helpText(): string {
  const lines = [
    'Usage: kiwi [serve] [file] [flags]',
    '',
    ...wordWrap(
      'Starts a Kiwi node. Flags override environment variables, which override the ' +
        'configuration file. Separate a flag from its value with a space or "=". Every flag has a ' +
        'matching variable: --node-id is KIWI_NODE_ID. Sizes and durations accept units, such as ' +
        '2gb and 5s. Most redis-server flags also work.',
      width,
    ),
    '',
    '  --config FILE',
    ...prose(
      `The configuration file, in TOML or redis.conf format. Defaults to ${configFileVariable}.`,
    ),
    ...actionFlags.flatMap(({ action, doc }) => [
      action === 'help' ? '  --help, -h' : `  --${action}`,
      ...prose(doc),
    ]),
  ];
  for (const [section, doc] of Object.entries(sections)) {
    lines.push('', `[${section}] ${doc}`);
    for (const setting of settingsOf(section)) lines.push('', ...helpOf(setting));
  }
  return `${lines.join('\n')}\n`;
}

function helpOf(setting: Setting): readonly string[] {
  const [full, ...others] = flagNamesOf(setting);
  const flags = [...others, full].map((name) => `--${name}`).join(', ');
  const operand = setting.type === 'boolean' ? '[=true|false]' : ` ${operandOf(setting)}`;
  return [
    `  ${flags}${operand}`,
    ...prose(setting.doc),
    ...prose(`Allowed: ${allowedText(setting)}. Default: ${defaultLiteral(setting)}`),
  ];
}

const operands = { string: 'TEXT', choice: 'WORD', boolean: 'true', list: 'A,B,C' } as const;

function operandOf(setting: Setting): string {
  if (setting.type !== 'integer') return operands[setting.type];
  if (setting.unit === undefined) return 'NUMBER';
  return setting.unit === 'bytes' ? 'SIZE' : 'DURATION';
}

function prose(text: string): readonly string[] {
  return wordWrap(text, width).map((line) => `${indent}${line}`);
}

/**
 * A TOML file that explains every key and contains its default, commented out. `# ` begins prose.
 * `#` without a space begins a setting, which takes effect when the sign is removed.
 */
export function sampleConfiguration(): string {
  const preface = comment(
    'Kiwi configuration. Every setting is optional, and the commented-out values are the ' +
      'defaults. Environment variables override this file, and flags override both. Every flag ' +
      'has a matching variable: --node-id is KIWI_NODE_ID.',
  );
  const body = Object.entries(sections).flatMap(([section, doc]) => [
    '',
    ...comment(doc),
    `[${section}]`,
    ...settingsOf(section).flatMap(sampleOf),
  ]);
  return [...preface, ...body, ''].join('\n');
}

function sampleOf(setting: Setting): readonly string[] {
  const facts = `${allowedText(setting)} · ${flagNamesOf(setting).map(environmentNameOf).join(', ')}`;
  return [
    '',
    ...comment(setting.doc),
    ...comment(`${facts.charAt(0).toUpperCase()}${facts.slice(1)}`),
    `#${setting.key} = ${defaultLiteral(setting)}`,
  ];
}

function comment(text: string): readonly string[] {
  return wordWrap(text, sampleWidth).map((line) => `# ${line}`);
}

/** Breaks prose at spaces into lines of at most `width` characters. Longer words are not split. */
function wordWrap(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else {
      line = line === '' ? word : `${line} ${word}`;
    }
  }
  return line === '' ? lines : [...lines, line];
}

/** The effective values as TOML, each with its origin in a comment. Secrets appear as `"***"`. */
export function printConfiguration(configuration: Configuration): string {
  const { settings, dataDirectory, notices } = configuration;
  const blocks = [...Object.keys(sections), 'parameters'].flatMap((section) => {
    const own = settings.filter(({ path }) => path.startsWith(`${section}.`));
    return own.length === 0 ? [] : [[`[${section}]`, ...own.map(line)].join('\n')];
  });
  const preface = [`The data of this node lives in ${dataDirectory}`, ...notices];
  return `${preface.map((text) => `# ${text}`).join('\n')}\n\n${blocks.join('\n\n')}\n`;
}

function line({ path, value, origin, secret }: EffectiveSetting): string {
  const key = path.slice(path.indexOf('.') + 1);
  const shown = secret && String(value) !== '' ? '***' : value;
  return `${`${key} = ${tomlLiteral(shown)}`.padEnd(44)} # ${origin.label}`;
}
