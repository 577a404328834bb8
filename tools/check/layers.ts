import { ImportGraph } from './import-graph.ts';
import type { Import, Project } from './imports.ts';

/** Each layer may import itself and these. */
const layersBelow: Record<string, readonly string[]> = {
  kernel: [],
  pure: ['kernel'],
  engine: ['pure', 'kernel'],
  adapter: ['pure', 'kernel'],
  server: ['engine', 'pure', 'kernel'],
  service: ['server', 'adapter', 'engine', 'pure', 'kernel'],
  app: ['service', 'server', 'adapter', 'engine', 'pure', 'kernel'],
  harness: ['app', 'service', 'server', 'adapter', 'engine', 'pure', 'kernel'],
};

const layerOf = ({ tags }: Project) =>
  Object.keys(layersBelow).find((layer) => tags.includes(`layer:${layer}`));

function objection({ specifier }: Import, from: Project, to: Project | undefined): string | null {
  if (specifier.startsWith('.')) {
    return from === to ? null : 'A relative path must stay within its project.';
  }
  if (from === to) return 'A project imports its own files by a relative path.';
  const own = layerOf(from);
  const other = to && layerOf(to);
  if (own === undefined || other === undefined) {
    return 'Both projects need a tag such as layer:pure in their package.json.';
  }
  if (own === other || layersBelow[own]?.includes(other)) return null;
  return `The layer ${own} may not import the layer ${other}.`;
}

/** Describes the imports that break the layers, and the projects that import each other. */
export function checkLayers(imports: readonly Import[], projects: readonly Project[]): string[] {
  const projectOf = (path: string) =>
    projects.find(({ folder }) => path.startsWith(folder) && (path[folder.length] ?? '/') === '/');
  const graph = new ImportGraph();
  const lines: string[] = [];
  for (const one of imports) {
    const from = projectOf(one.file);
    const to = projectOf(one.target);
    if (from === undefined) continue;
    const problem = objection(one, from, to);
    if (problem !== null) lines.push(`${one.file} -> ${one.specifier}: ${problem}`);
    else if (to !== undefined && to !== from) graph.add(from.folder, to.folder, one);
  }
  return [...lines, ...graph.describeCycles()];
}
