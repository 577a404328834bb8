import { beforeAll, expect, it } from '@jest/globals';
import { runKiwi, runProgram } from '@kiwi/test-cluster';
import { commandsOf, readPage } from './manual-text.ts';
import { repositoryFiles, root } from './repository-files.ts';

const { scripts } = JSON.parse(readPage('package.json')) as { scripts: Record<string, string> };
/** Another spec checks that this page matches the server. */
const [supported = ''] = readPage('docs/reference/commands.md').split('## Refused commands');
const redisCommands = new Set(supported.match(/(?<=^\| `)[^`]+/gm));
const redisCliFlags = /^((-h|-p|--cacert|--rdb)( \S+|$) ?|(--tls|--pipe)( |$))*/;

const kiwiFlags = new Map<string, readonly string[]>();
beforeAll(async () => {
  const { output } = await runKiwi('completion', 'fish');
  for (const [, name = '', words = ''] of output.matchAll(/subcommand_from (\S+)' -a '(.*)'/g)) {
    kiwiFlags.set(name, [...words.split(' '), '--help']);
  }
});

const unknownFlags = (args: readonly string[], known: readonly string[]) =>
  args.flatMap((arg) => /^--?[a-z][^=]*/.exec(arg) ?? []).filter((flag) => !known.includes(flag));

async function unknownToKiwi(args: readonly string[]): Promise<string[]> {
  const [first = 'serve'] = args;
  const name = /^(-|COMMAND$)/.test(first) ? 'serve' : first;
  const known = kiwiFlags.get(name);
  if (known === undefined) return [name];
  const unknown = unknownFlags(args, known);
  if (name !== 'serve' || unknown.length === 0) return unknown;
  // A node also accepts the flags of redis-server, which the completion leaves out.
  const flags = args.slice(args.findIndex((arg) => arg.startsWith('--')));
  return (await runKiwi('--check-config', ...flags)).code === 0 ? [] : unknown;
}

const benchmarkHelp = new Map<string, string>();

async function unknownToBench(args: readonly string[]): Promise<string[]> {
  const name = /^\w.*/.exec(args[0] ?? '')?.[0] ?? 'compare';
  const line = ['tools/bench/main.ts', name, '--help'];
  const help =
    benchmarkHelp.get(name) ?? (await runProgram(process.execPath, line, { cwd: root })).output;
  benchmarkHelp.set(name, help);
  return help.includes('--help') ? unknownFlags(args, help.split(/\s/)) : [name];
}

async function unknownToNpm(words: readonly string[]): Promise<string[]> {
  const [script = '', ...args] = words.filter((word) => word !== '-s' && word !== '--');
  if (!(script in scripts)) return [script];
  if (script === 'kiwi') return unknownToKiwi(args);
  const [tool, ...names] = script.split(':');
  return tool === 'bench' ? unknownToBench([...names, ...args]) : [];
}

function unknownToRedisCli(args: readonly string[]): string[] {
  const [name = '', next] = args.join(' ').replace(redisCliFlags, '').split(' ');
  const isKnown = name === '' || redisCommands.has(name) || redisCommands.has(`${name} ${next}`);
  return isKnown ? [] : [name];
}

async function unknownNamesIn(markdown: string): Promise<string[]> {
  const unknown: string[] = [];
  for (const [program, ...args] of commandsOf(markdown)) {
    if (program === 'kiwi') unknown.push(...(await unknownToKiwi(args)));
    if (program === 'npm' && args[0] === 'run')
      unknown.push(...(await unknownToNpm(args.slice(1))));
    if (program === 'redis-cli') unknown.push(...unknownToRedisCli(args));
  }
  return unknown;
}

it('finds mistakes in indented blocks, fenced blocks and inline code', async () => {
  const page = [
    'Run `kiwi stats`, or `npm run -s kiwi status --jason`.',
    '    npm ci && npm run chek # --remark\n    A=1 kiwi serve --prot=1 > log &',
    '   ```sh\n   redis-cli -p 1 CONFIG PUT a | grep -E b\n   redis-cli --tsl GET a\n   ```',
    '    npm run bench -- --lods set\n',
  ].join('\n\n');
  expect((await unknownNamesIn(page)).join(' ')).toBe(
    'chek --prot CONFIG --tsl --lods stats --jason',
  );
});

it('the README and the manual name only commands, flags and scripts that exist', async () => {
  const pages = ['README.md', ...repositoryFiles('docs').filter((file) => file.endsWith('.md'))];
  const mistakes: string[] = [];
  for (const page of pages) {
    for (const name of await unknownNamesIn(readPage(page))) mistakes.push(`${page}: ${name}`);
  }
  expect(mistakes).toEqual([]);
});
