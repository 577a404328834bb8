// Gives each project the target `lint`. `npm run lint` also checks what needs the whole repository.
import { dirname } from 'node:path';

const lint = {
  command: 'oxlint {projectRoot} && node tools/check/cycles.ts {projectRoot}',
  cache: true,
  inputs: [
    'default',
    '^default',
    '{workspaceRoot}/oxlint.config.ts',
    '{workspaceRoot}/tools/{check,lint}/*',
  ],
};

export const createNodes = [
  '{apps/*,libs/kernel,libs/*/*}/package.json',
  (files: readonly string[]) =>
    files.map((file) => [file, { projects: { [dirname(file)]: { targets: { lint } } } }]),
];
