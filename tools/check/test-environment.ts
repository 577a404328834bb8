// Prints what a test result depends on apart from the repository's files. Nx runs the tests again
// when this output changes.
import { statSync } from 'node:fs';
import { delimiter } from 'node:path';

const testVariable = /^(TEST_\w+|UPDATE_\w+|RUNS|\w*SEEDS?)$/;

console.log(process.version, process.platform, process.arch);

for (const name of Object.keys(process.env).sort()) {
  if (testVariable.test(name)) console.log(`${name}=${process.env[name]}`);
}

// Installing, replacing or removing a program changes the time of its folder. The folders that npm
// adds to the PATH are covered by the lock file.
for (const folder of new Set(process.env.PATH?.split(delimiter))) {
  if (folder.includes('node_modules')) continue;
  console.log(folder, statSync(folder, { throwIfNoEntry: false })?.mtimeMs);
}
