import { environmentNameOf, flagNamesOf } from '../schema/names.ts';
import { allowedText, defaultLiteral } from '../schema/setting.ts';
import type { Section, Setting } from '../schema/setting.ts';
import { sections, settings } from '../schema/settings.ts';
import { wordWrap } from './word-wrap.ts';

const width = 98;

/**
 * A TOML file that explains every key and contains its default, commented out. `# ` begins prose.
 * `#` without a space begins a setting, which takes effect when the sign is removed.
 */
export function sampleConfiguration(): string {
  const preface = comment(
    'Kiwi configuration. Every setting is optional. The lines without a space behind # show the defaults. ' +
      'The environment overrides this file, and flags override both: --node-id is the same as KIWI_NODE_ID.',
  );
  const body = Object.entries(sections).flatMap(([section, doc]) => [
    '',
    ...comment(doc),
    `[${section}]`,
    ...settings.filter((setting) => setting.section === (section as Section)).flatMap(sampleOf),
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
  return wordWrap(text, width).map((line) => `# ${line}`);
}
