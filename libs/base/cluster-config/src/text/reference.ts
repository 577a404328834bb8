import { otherDirectives } from '../redis/other-directives.ts';
import { allowedText, defaultLiteral } from '../schema/literals.ts';
import { configNameOf, environmentNameOf, flagNamesOf } from '../schema/names.ts';
import { sections, settings, settingsOf } from '../schema/settings.ts';
import type { Setting } from '../schema/settings.ts';
import { repeatedDirectives } from '../sources/named-value.ts';

/**
 * The reference of all settings as Markdown, with one heading for each. It is the main part of
 * `docs/reference/configuration.md`.
 */
export function settingsReference(): string {
  return Object.entries(sections)
    .flatMap(([section, doc]) => [
      `### \`[${section}]\``,
      doc,
      ...settingsOf(section).flatMap(entryOf),
    ])
    .join('\n\n');
}

function entryOf(setting: Setting): readonly string[] {
  const flags = flagNamesOf(setting);
  const names = [...flags.map((flag) => `--${flag}`), ...new Set(flags.map(environmentNameOf))];
  const facts = [
    `Default: \`${defaultLiteral(setting)}\`. Allowed: ${escaped(allowedText(setting))}.`,
    names.map((name) => `\`${name}\``).join(', '),
  ];
  if (setting.config === 'cluster') {
    facts.push(`\`CONFIG SET ${configNameOf(setting)}\` is [cluster-wide](#config-set).`);
  }
  return [
    `#### \`${setting.path}\``,
    escaped(setting.doc),
    facts.map((fact) => `- ${fact}`).join('\n'),
  ];
}

/** Prevents `<id>` and `data_dir` from being read as markup. */
function escaped(text: string): string {
  return text.replaceAll('<', '&lt;').replaceAll('*', '\\*');
}

/** How Kiwi treats the directives of redis.conf, for `docs/reference/configuration.md`. */
export function redisReference(): string {
  const known = settings
    .filter(({ redisName }) => redisName !== undefined && !redisName.startsWith('kiwi-'))
    .map((setting) => [setting.redisName ?? '', `\`${setting.path}\``]);
  for (const [name, setting] of repeatedDirectives) known.push([name, `\`${setting.path}\``]);
  const withText = otherDirectives.filter(({ instead }) => instead !== '');
  const rows = (isRefused: boolean): readonly (readonly string[])[] =>
    withText
      .filter((one) => (one.isRefused ?? false) === isRefused)
      .map(({ names, instead }) => [names.join('`, `'), `${instead}.`]);
  const unused = otherDirectives
    .filter(({ instead }) => instead === '')
    .flatMap(({ names }) => names);
  return [
    'These directives map to Kiwi settings:',
    table('Redis', 'Kiwi', known),
    'These prevent startup if their value requires a feature that Kiwi lacks:',
    table('Redis', 'Instead', rows(true)),
    'These have no effect. The node reports them at startup, unless their value matches what ' +
      'Kiwi already does:',
    table('Redis', 'Instead', rows(false)),
    `Kiwi does not need these, and ignores them: ${unused.map((name) => `\`${name}\``).join(', ')}.`,
  ].join('\n\n');
}

/** In the style of the repository's formatter: with padding if the lines then fit. */
function table(left: string, right: string, rows: readonly (readonly string[])[]): string {
  const cells = [[left, right], ...rows.map(([name = '', text = '']) => [`\`${name}\``, text])];
  const longest = [0, 1].map((column) => Math.max(...cells.map((row) => row[column]?.length ?? 0)));
  const isWide = longest.reduce((sum, width) => sum + width, '|  |  |'.length) > 100;
  const widths = isWide ? [3, 3] : longest;
  const padded = cells.map((row) =>
    row.map((cell, i) => (isWide ? cell : cell.padEnd(widths[i] ?? 0))),
  );
  const rule = widths.map((width) => '-'.repeat(width));
  return [padded[0] ?? [], rule, ...padded.slice(1)]
    .map((row) => `| ${row.join(' | ')} |`)
    .join('\n');
}
