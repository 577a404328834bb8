import { flagNamesOf } from '../schema/names.ts';
import { allowedText, defaultLiteral } from '../schema/setting.ts';
import type { Setting } from '../schema/setting.ts';
import { sections, settings } from '../schema/settings.ts';
import { actionFlags } from '../sources/command-line.ts';
import { configFileVariable } from '../sources/environment.ts';
import { wordWrap } from './word-wrap.ts';

const indent = '      ';
const width = 92;

/** The output of `--help`. */
export function helpText(): string {
  const lines = [
    'Usage: kiwi [serve] [file] [flags]',
    '',
    ...wordWrap(
      'Starts a Kiwi node. Flags override the environment, the environment overrides the ' +
        'configuration file, and the file overrides the defaults. A value follows its flag after a ' +
        'space or "=". Every flag is also an environment variable: --node-id is KIWI_NODE_ID. Sizes ' +
        'and durations can have a unit: 2gb, 5s. Most flags of redis-server work, too.',
      width,
    ),
    '',
    '  --config FILE',
    ...prose(
      `The configuration file, in TOML or like redis.conf. Without it, ${configFileVariable} names the file.`,
    ),
    ...actionFlags.flatMap(({ action, doc }) => [
      action === 'help' ? '  --help, -h' : `  --${action}`,
      ...prose(doc),
    ]),
  ];
  for (const [section, doc] of Object.entries(sections)) {
    lines.push('', `[${section}] ${doc}`);
    for (const setting of settings) {
      if (setting.section === section) lines.push('', ...helpOf(setting));
    }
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
