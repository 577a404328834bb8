import { environmentNameOf, flagNamesOf } from '../schema/names.ts';
import { allowedText, defaultLiteral, pathOf } from '../schema/setting.ts';
import type { Setting } from '../schema/setting.ts';
import { sections, settings } from '../schema/settings.ts';

/**
 * The reference of all settings as Markdown, with one heading for each. It is the main part of
 * `docs/configuration.md`.
 */
export function settingsReference(): string {
  return Object.entries(sections)
    .flatMap(([section, doc]) => [
      `### \`[${section}]\``,
      doc,
      ...settings.filter((setting) => setting.section === section).flatMap(entryOf),
    ])
    .join('\n\n');
}

function entryOf(setting: Setting): readonly string[] {
  const flags = flagNamesOf(setting);
  const names = [...flags.map((flag) => `--${flag}`), ...flags.map(environmentNameOf)];
  const facts = [
    `Default: \`${defaultLiteral(setting)}\`. Allowed: ${escaped(allowedText(setting))}.`,
    names.map((name) => `\`${name}\``).join(', '),
  ];
  return [
    `#### \`${pathOf(setting)}\``,
    escaped(setting.doc),
    facts.map((fact) => `- ${fact}`).join('\n'),
  ];
}

/** Prevents `<id>` and `data_dir` from being read as markup. */
function escaped(text: string): string {
  return text.replaceAll('<', '&lt;').replaceAll('*', '\\*');
}
