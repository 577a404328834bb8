// Runs npm scripts at the same time, because ESLint uses only one core: together.mjs build lint.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

async function run(script) {
  const [code] = await once(spawn('npm', ['run', script], { stdio: 'inherit' }), 'exit');
  if (code !== 0) process.exitCode = 1;
}

await Promise.all(process.argv.slice(2).map(run));
