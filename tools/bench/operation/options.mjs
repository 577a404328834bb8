import { parseArgs } from 'node:util';

/**
 * Parses the command line of a program: `--name value` for every number in `numbers` ({ name:
 * [default, lowest, highest, description] }) and every path in `paths` ({ name: description }),
 * `--no-build`, `--help`, and flags for every Kiwi node after `--`.
 *
 * @returns the numbers and paths by name, `build`, `help` (its text, or null) and `nodeFlags`
 * @throws Error with a sentence for the user
 */
export function parseOptions(argv, { command, summary, numbers, paths = {} }) {
  const split = argv.indexOf('--');
  const flag = { type: 'boolean', default: false };
  const options = { 'no-build': flag, help: flag };
  for (const [name, [initial]] of Object.entries(numbers)) {
    options[name] = { type: 'string', default: String(initial) };
  }
  for (const name of Object.keys(paths)) options[name] = { type: 'string' };
  const { values } = parseArgs({ args: split < 0 ? argv : argv.slice(0, split), options });
  const chosen = Object.entries(numbers).map(([name, [, lowest, highest]]) => [
    name,
    number(name, values[name], lowest, highest),
  ]);
  return {
    ...Object.fromEntries(chosen),
    ...Object.fromEntries(Object.keys(paths).map((name) => [name, values[name] ?? null])),
    build: !values['no-build'],
    help: values.help ? helpText(command, summary, numbers, paths) : null,
    nodeFlags: split < 0 ? [] : argv.slice(split + 1),
  };
}

function helpText(command, summary, numbers, paths) {
  const lines = Object.entries(numbers).map(
    ([name, [initial, , , what]]) => `  ${`--${name} N`.padEnd(18)}${what} (${initial})`,
  );
  for (const [name, what] of Object.entries(paths)) {
    lines.push(`  ${`--${name} PATH`.padEnd(18)}${what}`);
  }
  const others = ['  --no-build        do not compile first', '  --help            this text'];
  const usage = `npm run ${command} [options] [-- flags for every node]`;
  return `${summary}\n\n${usage}\n\n${[...lines, ...others].join('\n')}\n`;
}

function number(name, text, lowest, highest) {
  const value = Number(text);
  if (text !== '' && value >= lowest && value <= highest) return value;
  throw new Error(`--${name} must be a number from ${lowest} to ${highest}, not "${text}".`);
}
