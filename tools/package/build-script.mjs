// The step of every build after the compiler. It does nothing if the script is current.
import { rmSync, writeFileSync } from 'node:fs';
import { describeInputs, inputsFile, isCurrent, scriptFolder } from './script-inputs.mjs';

if (!isCurrent()) {
  const inputs = describeInputs();
  const { buildScript } = await import('./script.mjs');
  // An interrupted build must not count as current.
  rmSync(inputsFile, { force: true });
  await buildScript(scriptFolder);
  writeFileSync(inputsFile, inputs);
}
