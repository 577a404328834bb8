// The step of the soak that runs what `check:all` leaves out as repetition. An argument limits it
// to the specs with that text in their path.
import { execFileSync } from 'node:child_process';
import { specsWith } from './source-files.ts';

const [part = ''] = process.argv.slice(2);
const env = { ...process.env, TEST_SOAK: 'yes', TEST_TIER: undefined, TEST_SKIPS: 'fail' };
const npm = (...args: string[]) => execFileSync('npm', args, { env, stdio: 'inherit' });

const specs = specsWith(/\binSoak[(<]/).filter((spec) => spec.includes(part));
if (specs.length === 0) throw new Error(`No spec that calls inSoak matches "${part}".`);
npm('test', '--', ...specs);
if (part === '') npm('run', 'test:bare');
