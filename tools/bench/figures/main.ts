// Measures the published figures at one commit: npm run bench -- figures.
import { readFileSync, writeFileSync } from 'node:fs';
import { namesOf } from '../../common/lists.ts';
import { rootManifest } from '../../package/workspace.ts';
import { describeEnvironment, kvrocksVersion, newestRedis } from '../common/environment.ts';
import type { Environment } from '../common/environment.ts';
import { runProgram, say } from '../common/program.ts';
import { sections } from './sections.ts';
import type { Block } from './sections.ts';

const page = 'docs/reference/benchmarks.md';
const containerfile = 'deploy/container/Containerfile';

const definition = {
  command: 'bench -- figures',
  summary:
    `Rewrites the tables of ${page} and the charts of docs/internals/performance.md.\n` +
    'It needs a quiet machine for up to an hour, and redis-server, kvrocks and go on the PATH.',
  numbers: {},
  lists: { only: [namesOf(sections), 'tables to print, without changing the page'] },
} as const;

await runProgram(definition, async ({ options }) => {
  const isWhole = namesOf(sections).every((name) => options.only.includes(name));
  const environment = describeEnvironment();
  if (isWhole && environment.uncommittedChanges) {
    throw new Error('The page names the commit of its figures, so commit your changes first.');
  }
  if (isWhole) checkNodeRelease();
  const results: Record<string, Block> = { method: { text: methodOf(environment) } };
  for (const name of options.only) {
    const block = await sections[name]();
    results[name] = block;
    say(`\n${block.text}`);
  }
  if (!isWhole) return;
  let markdown = readFileSync(page, 'utf8');
  for (const [name, { text, files = {} }] of Object.entries(results)) {
    markdown = withBlock(markdown, name, text);
    for (const [path, content] of Object.entries(files)) writeFileSync(path, content);
  }
  writeFileSync(page, markdown);
  say(`${page} and the charts have the new figures. Run npm run format.`);
  say('Then update the text of that page, docs/internals/performance.md and README.md to match.');
});

/** The published figures are those of the release of Node.js that the image has. */
function checkNodeRelease() {
  const [, major] = /^FROM node:(\d+)/m.exec(readFileSync(containerfile, 'utf8')) ?? [];
  if (process.versions.node.startsWith(`${major}.`)) return;
  throw new Error(`The published figures need Node.js ${major}, as in ${containerfile}.`);
}

function methodOf({ commit, date, cores, cpu, node }: Environment) {
  const { version } = rootManifest;
  return (
    `\`npm run bench -- figures\` measured Kiwi ${version} at commit ` +
    `${commit?.slice(0, 8)} on ${date.slice(0, 10)}, with ${cores} cores (${cpu}), ` +
    `Node.js ${node.slice(1)}, Redis ${newestRedis().version} and Kvrocks ${kvrocksVersion()}.\n`
  );
}

/** Replaces what stands between `<!-- name -->` and `<!-- /name -->`. */
function withBlock(markdown: string, name: string, text: string) {
  const begin = `<!-- ${name} -->`;
  const end = `<!-- /${name} -->`;
  const from = markdown.indexOf(begin);
  const to = markdown.indexOf(end);
  if (from < 0 || to < from) throw new Error(`${page} lacks ${begin} or ${end}.`);
  return `${markdown.slice(0, from)}${begin}\n\n${text}\n${markdown.slice(to)}`;
}
