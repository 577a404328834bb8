// Runs the quick specs that use other programs as on a machine that lacks them: npm run test:bare
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { programs } from '@kiwi/test-needs';
import { specsWith } from './source-files.ts';

/** Returns a folder that links to everything on the PATH except the programs of the tests. */
function pathWithoutPrograms() {
  const links = mkdtempSync(join(tmpdir(), 'kiwi-path-'));
  const taken = new Set<string>(programs);
  for (const folder of process.env.PATH?.split(delimiter).filter(existsSync) ?? []) {
    for (const name of readdirSync(folder)) {
      if (!taken.has(name)) symlinkSync(join(folder, name), join(links, name));
      taken.add(name);
    }
  }
  return links;
}

const names = programs.map((program) => `'${program}'`).join('|');
const specs = specsWith(
  new RegExp(`test-needs|OracleServer|BesideRedis|compareWithRedis|Recording|${names}`),
);
const path = pathWithoutPrograms();
const { status } = spawnSync('npm', ['run', 'test:quick', '--', ...specs], {
  stdio: 'inherit',
  env: { ...process.env, PATH: path, TEST_SKIPS: 'allow' },
});
rmSync(path, { recursive: true });
process.exitCode = status ?? 1;
