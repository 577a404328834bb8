// Compiles with the given arguments of `tsc --build`, and then bundles the server's script. It
// writes nothing if both are current.
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lockUntilExit } from './build-lock.ts';
import { tsc } from './programs.ts';
import { describeInputs, inputsFile, isCurrent, scriptFolder } from './script-inputs.ts';
import { root } from './workspace.ts';

// A second build would bundle files that the first has only half written.
lockUntilExit(join(root, '.nx/build.lock'));

const args = [tsc, '--build', ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

if (!isCurrent()) {
  const inputs = describeInputs();
  const { buildScript } = await import('./script.ts');
  // An interrupted build must not count as current.
  rmSync(inputsFile, { force: true });
  await buildScript(scriptFolder);
  writeFileSync(inputsFile, inputs);
}
