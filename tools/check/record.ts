// Records the replies of redis-server again: npm run test:record [-- PART_OF_A_PATH]
import { spawnSync } from 'node:child_process';
import { specsWith } from './source-files.ts';

const specs = specsWith(/(?:new |With)Recording\(|compareWithRedis8?\(/).filter((spec) =>
  spec.includes(process.argv[2] ?? ''),
);
if (specs.length === 0) throw new Error(`No spec with a recording matches ${process.argv[2]}.`);
const { status } = spawnSync('npm', ['test', '--', '-t', 'a recording of', ...specs], {
  stdio: 'inherit',
  env: { ...process.env, TEST_RECORD: 'yes' },
});
process.exitCode = status ?? 1;
