// Lint fails for an export that nobody imports.
import { readdirSync } from 'node:fs';
import { publishedLibraries } from '../package/libraries.ts';

const project = {
  entry: [
    'src/**/*.spec.ts',
    'src/**/{main,*-main,*-program,*-thread,*-worker,jest-setup}.ts',
    '{bench,fuzz}/*.mjs',
  ],
  project: ['src/**/*.ts'],
};
const libraries = readdirSync('libs')
  .filter((topic) => topic !== 'kernel')
  .flatMap((topic) =>
    readdirSync(`libs/${topic}`).map((name) => ({ path: `libs/${topic}/${name}`, name })),
  );

export default {
  include: ['exports', 'types'],
  // The benchmarks load these files by name.
  ignore: ['**/bench/**'],
  workspaces: {
    '.': { entry: ['tools/**/*.{ts,mjs,cjs}'], project: ['tools/**'] },
    'apps/*': project,
    'libs/kernel': project,
    ...Object.fromEntries(
      // Other projects may use every export of a published library.
      libraries.map(({ path, name }) => [
        path,
        { ...project, includeEntryExports: !publishedLibraries.includes(name) },
      ]),
    ),
  },
  jest: false,
  nx: false,
};
