// Runs the checks of `npm run lint`. ESLint and Prettier use one core each, so they run together.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Both allocate a lot, and finish sooner with a larger young generation. */
const env = { NODE_OPTIONS: '--max-semi-space-size=64', ...process.env };

async function run(command) {
  const [code] = await once(spawn(command, { env, shell: true, stdio: 'inherit' }), 'exit');
  if (code !== 0) process.exitCode = 1;
}

await Promise.all([
  // The rule for layers needs the project graph that Nx computes here.
  run('nx sync:check && eslint --cache --cache-location node_modules/.cache/eslint/ .'),
  run('prettier --check --cache .'),
]);
