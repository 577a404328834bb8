import { parseArgs } from 'node:util';

/**
 * Parses the command line of a program: `--name value` for every number in `numbers` ({ name:
 * [default, lowest, highest, description] }), `--no-build`, `--help`, and flags for every Kiwi node
 * after `--`. A program may also have `switches` ({ name: description }), `texts`
 * ({ name: [default, description] }) and `lists` ({ name: [choices, description, default] }).
 *
 * @returns the values by name, `help` (its text, or null) and `nodeFlags`
 * @throws Error with a sentence for the user
 */
export function parseOptions(argv, definition) {
  const { numbers, texts = {}, lists = {}, switches = {} } = definition;
  const split = argv.indexOf('--');
  const flag = { type: 'boolean', default: false };
  const options = { 'no-build': flag, help: flag };
  for (const [name, [initial]] of Object.entries(numbers)) {
    options[name] = { type: 'string', default: String(initial) };
  }
  for (const name of Object.keys({ ...texts, ...lists })) options[name] = { type: 'string' };
  for (const name of Object.keys(switches)) options[name] = flag;
  const { values } = parseArgs({ args: split < 0 ? argv : argv.slice(0, split), options });
  const each = (kind, valueOf) =>
    Object.entries(kind).map(([name, about]) => [name, valueOf(name, about)]);
  const chosen = [
    ...each(numbers, (name, [, lowest, highest]) => number(name, values[name], lowest, highest)),
    ...each(texts, (name, [initial]) => values[name] ?? initial),
    ...each(lists, (name, [all, , initial = all]) => choices(name, values[name], all, initial)),
    ...each(switches, (name) => values[name]),
  ];
  return {
    ...Object.fromEntries(chosen),
    help: values.help ? helpText(definition) : null,
    nodeFlags: split < 0 ? [] : argv.slice(split + 1),
  };
}

function helpText({ command, summary, numbers, texts = {}, lists = {}, switches }) {
  const others = { ...switches, 'no-build': 'do not compile first', help: 'this text' };
  const lines = [
    ...Object.entries(numbers).map(([name, [initial, , , what]]) => [`${name} N`, what, initial]),
    ...Object.entries(texts).map(([name, [initial, what]]) => [`${name} TEXT`, what, initial]),
    ...Object.entries(lists).map(([name, [all, what, initial]]) => [
      `${name} LIST`,
      `${what}: ${all.join()}`,
      initial === undefined ? 'all' : initial.join() || 'none',
    ]),
    ...Object.entries(others),
  ].map(([name, what, initial = null]) => {
    return `  ${`--${name}`.padEnd(19)} ${what}${initial === null ? '' : ` (${initial})`}`;
  });
  const usage = `npm run ${command} [options] [-- flags for every node]`;
  return `${summary}\n\n${usage}\n\n${lines.join('\n')}\n`;
}

function choices(name, text, all, initial) {
  if (text === undefined) return initial;
  if (text === 'all') return all;
  const chosen = text.split(',');
  const wrong = chosen.find((choice) => !all.includes(choice));
  if (wrong === undefined) return all.filter((choice) => chosen.includes(choice));
  throw new Error(`--${name} knows ${all.join(', ')}, not "${wrong}".`);
}

function number(name, text, lowest, highest) {
  const value = Number(text);
  if (text !== '' && value >= lowest && value <= highest) return value;
  throw new Error(`--${name} must be a number from ${lowest} to ${highest}, not "${text}".`);
}
