// Measures the cost of each part of a command's life separately: npm run bench -- micro.
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { reportFailure } from '../../common/errors.ts';
import { root } from '../../package/workspace.ts';
import { describeEnvironment } from '../common/environment.ts';
import { renderTable } from '../common/report.ts';
import { measureCases } from './measure.ts';
import type { Case, Summary } from './measure.ts';

/** The files with the cases of each part, next to the code they measure. */
const parts: Record<string, string> = {
  parse: 'node_modules/@kiwi/resp-protocol/bench/parse.mjs',
  encode: 'node_modules/@kiwi/resp-protocol/bench/encode.mjs',
  apply: 'node_modules/@kiwi/state-machine/bench/apply.mjs',
  script: 'node_modules/@kiwi/scripting/bench/run.mjs',
  append: 'node_modules/@kiwi/log-storage/bench/append.mjs',
  step: 'node_modules/@kiwi/raft-core/bench/step.mjs',
};

const help = `npm run bench -- micro [options] [part ...]

Parts: ${Object.keys(parts).join(', ')} (all). CPU time of all threads per operation, medians over alternating rounds, so
figures are valid on a busy machine, too.

  --rounds N        of each case (7)
  --only TEXT       only cases whose name contains it
  --against DIR     another checkout of Kiwi, compiled; its cases alternate with these, and ratios compare cases of the same round
  --json FILE       also write all rounds to FILE
  --no-build        do not compile first
  --help            this text
`;

const text = { type: 'string' } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { ...text, default: '7' },
    only: { ...text, default: '' },
    against: text,
    json: text,
    'no-build': { type: 'boolean' },
    help: { type: 'boolean', default: false },
  },
});

async function main() {
  const rounds = Number(values.rounds);
  if (!(rounds >= 1 && rounds <= 1000))
    throw new Error('--rounds must be a number from 1 to 1000.');
  const chosen = positionals.length === 0 ? Object.keys(parts) : positionals;
  const environment = describeEnvironment();
  const { cpu, cores, node, commit } = environment;
  console.log(
    `${cores} x ${cpu}, Node.js ${node}, commit ${commit?.slice(0, 10)}, ${rounds} rounds`,
  );
  const results: Record<string, Summary[]> = {};
  for (const part of chosen) {
    const file = parts[part];
    if (file === undefined) throw new Error(`There is no part "${part}": --help lists them.`);
    const checkouts = [root, ...(values.against === undefined ? [] : [resolve(values.against)])];
    const cases = await Promise.all(checkouts.map((checkout) => casesOf(join(checkout, file))));
    results[part] = await measureCases(cases, rounds);
    console.log(`\n${renderTable(table(part, results[part]))}`);
  }
  if (values.json !== undefined) {
    writeFileSync(values.json, `${JSON.stringify({ environment, results }, null, 2)}\n`);
  }
}

async function casesOf(file: string) {
  const { cases }: { cases: Case[] } = await import(pathToFileURL(file).href);
  return cases.filter(({ name }) => name.includes(values.only));
}

function table(part: string, results: Summary[]) {
  const head = [part, 'ns', 'fastest', 'slowest', 'per CPU second'];
  const isCompared = values.against !== undefined;
  return [
    isCompared ? [...head, 'ns there', 'here/there'] : head,
    ...results.map(({ name, ns, fastest, slowest, nsThere, ratio }) => {
      const row = [name, ...[ns, fastest, slowest, 1e9 / ns].map(figure)];
      return isCompared ? [...row, figure(nsThere), ratio?.toFixed(2) ?? ''] : row;
    }),
  ];
}

function figure(value: number | null) {
  if (value === null) return '';
  return value < 100 ? value.toPrecision(3) : Math.round(value).toLocaleString('en');
}

if (values.help) console.log(help);
else await main().catch(reportFailure);
