// Fails if imports break the layers, or if folders import each other, also through types.
// An argument limits it to the files below one folder: node tools/check/cycles.ts [FOLDER]
import { ImportGraph } from './import-graph.ts';
import { readImports, readProjects, type Import } from './imports.ts';
import { checkLayers } from './layers.ts';
import { sourceFiles } from './source-files.ts';

/** An import connects two entries of the nearest folder that holds both of its ends. */
function checkFolders(imports: readonly Import[]): string[] {
  const graph = new ImportGraph();
  for (const one of imports) {
    if (/\.spec\.ts$|\/src\/testing\//.test(one.file)) continue;
    const from = one.file.split('/');
    const to = one.target.split('/');
    // The simulator is a library that runs the app.
    if (from[0] !== to[0]) continue;
    const length = from.findIndex((name, i) => name !== to[i]) + 1;
    graph.add(from.slice(0, length).join('/'), to.slice(0, length).join('/'), one);
  }
  return graph.describeCycles();
}

const projects = readProjects();
const imports = readImports(projects, sourceFiles(process.argv[2]));
const problems = [...checkLayers(imports, projects), ...checkFolders(imports)];
for (const problem of problems) console.log(problem);
process.exitCode = problems.length > 0 ? 1 : 0;
