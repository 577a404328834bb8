// The step of `npm run build` after the compiler. It does nothing if the script is current.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isCurrent } from '../../apps/kiwi-server/dist/load-script.js';
import { withDependencies } from './libraries.mjs';
import { folderOf, root } from './workspace.mjs';

const script = new URL('../../apps/kiwi-server/dist/script/kiwi.cjs', import.meta.url);

const filesIn = (folder) =>
  readdirSync(folder, { recursive: true }).map((file) => join(folder, file));

if (!isCurrent(script)) {
  const { buildScript } = await import('./script.mjs');
  await buildScript(join(folderOf('kiwi-server'), 'dist/script'), [
    // The compiler writes this file whenever it writes another one of the project.
    ...withDependencies(['kiwi-server']).map((name) => join(folderOf(name), 'dist/.tsbuildinfo')),
    join(folderOf('console'), 'dist/browser/.tsbuildinfo'),
    ...filesIn(join(folderOf('console'), 'page')),
    ...['package.json', 'package-lock.json', 'node_modules/.package-lock.json']
      .map((file) => join(root, file))
      .filter(existsSync),
    ...filesIn(join(root, 'tools/package')),
  ]);
}
