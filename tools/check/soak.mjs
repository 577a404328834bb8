// Looks for rare faults for as long as it is told: npm run soak -- [--minutes=60] [--seed=N]
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { valueTypes } from '../../apps/kiwi-e2e/dist/bounded-memory/values.js';

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '60' }, seed: { type: 'string' } },
});
const minutes = Number(values.minutes);
const firstSeed = Number(values.seed ?? Math.floor(Math.random() * 1e6));
if (!(minutes > 0 && Number.isSafeInteger(firstSeed) && firstSeed >= 0)) {
  throw new RangeError('--minutes takes a number above 0, and --seed a whole number.');
}

const e2e = 'apps/kiwi-e2e/dist';

/** The steps of one round. Each round has other seeds. */
const soaks = [
  (n) => `libs/testing/machine-simulation/dist/machines-main.js --first=${1 + 50 * n} --seeds=50`,
  (n) => `libs/testing/simulation/dist/soak-main.js --first=${1 + 200 * n} --seeds=200`,
  (n) => `${e2e}/crash-main.js --rounds=10 --seed=${n}`,
  (n) => `${e2e}/oracle-main.js --cases=1000 --seed=${n}`,
  (n) => `${e2e}/determinism-main.js --calls=100000 --seed=${n}`,
  (n) => `${e2e}/rebalance-main.js --seed=${n}`,
  (n) => `${e2e}/queues-main.js --kills=6 --shards=${n % 2 === 0 ? 1 : 4}`,
  (n) => `${e2e}/feeds-main.js --kills=10 --shards=${n % 2 === 0 ? 1 : 4}`,
  (n) => `${e2e}/memory-main.js --types=${valueTypes[n % valueTypes.length]}`,
];

const endMs = Date.now() + minutes * 60_000;
// A step that has begun runs to its end, because only its end shows whether something is lost.
for (let step = 0; Date.now() < endMs; step++) {
  const round = firstSeed + Math.floor(step / soaks.length);
  const command = soaks[step % soaks.length](round);
  console.log(`node ${command}`);
  if (spawnSync(process.execPath, command.split(' '), { stdio: 'inherit' }).status !== 0) {
    console.error(`The soak has found a fault. This repeats its step: node ${command}`);
    process.exit(1);
  }
}
