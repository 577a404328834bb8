// Fails if folders import each other, also through types: node tools/check/cycles.mjs [PATH]
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { sourceFiles } from './source-files.mjs';

const ownImport = /(?:from|import)\s*\(?'(\.[^']+\.ts(?=')|@kiwi\/[\w-]+)/g;

function targetOf(file, path) {
  if (path.startsWith('.')) return join(dirname(file), path);
  return relative('.', realpathSync(join('node_modules', path)));
}

/**
 * An import connects two entries of the nearest folder that holds both of its ends. Returns, for
 * each such entry, the entries that it imports, each with the files that do so.
 */
function importsBetweenSiblings(files) {
  const graph = new Map();
  for (const file of files) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(ownImport)) {
      const target = targetOf(file, path);
      // The simulator is a library that runs the app.
      if (target.split('/')[0] !== file.split('/')[0]) continue;
      const ends = [file.split('/'), target.split('/')];
      const depth = ends[0].findIndex((name, i) => name !== ends[1][i]);
      const [from, to] = ends.map((names) => names.slice(0, depth + 1).join('/'));
      if (!graph.has(from)) graph.set(from, new Map());
      graph.get(from).set(to, [...(graph.get(from).get(to) ?? []), `${file} -> ${path}`]);
    }
  }
  return graph;
}

function reachedFrom(graph, start) {
  const reached = new Set(graph.get(start)?.keys());
  for (const entry of reached) for (const next of graph.get(entry)?.keys() ?? []) reached.add(next);
  return reached;
}

const files = sourceFiles().filter((file) => !/\.spec\.ts$|\/src\/testing\//.test(file));
const graph = importsBetweenSiblings(files.filter((file) => file.includes(process.argv[2] ?? '')));
const reach = new Map([...graph.keys()].map((entry) => [entry, reachedFrom(graph, entry)]));
const reported = new Set();
for (const [entry, reached] of reach) {
  if (entry.endsWith('.ts') || reported.has(entry) || !reached.has(entry)) continue;
  const cycle = [...reached].filter((other) => reach.get(other)?.has(entry));
  const imports = cycle.flatMap((from) =>
    [...graph.get(from)].flatMap(([to, all]) => (cycle.includes(to) ? [all] : [])),
  );
  console.log(
    `These import each other: ${cycle.join(', ').replaceAll(`, ${dirname(entry)}/`, ', ')}`,
  );
  for (const all of imports.sort((a, b) => a.length - b.length)) {
    console.log(`  ${all[0]}${all.length > 1 ? `, and ${all.length - 1} more` : ''}`);
  }
  for (const member of cycle) reported.add(member);
  process.exitCode = 1;
}
