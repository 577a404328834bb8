// The programs of the soak. Each is a command line for Node.js, from the root.
const e2e = 'apps/kiwi-e2e/dist';

/** The simulators of whole machines and of Raft alone, for a range of seeds. */
export const simulations = (first: number, seeds: number) => [
  `libs/testing/machine-simulation/dist/machines-main.js --first=${first} --seeds=${seeds}`,
  `libs/raft/simulation/dist/soak-main.js --first=${first} --seeds=${seeds}`,
];

/** The exhaustive search has no seed, so it runs once and is no part of a round. */
export const modelSearch = (isShort: boolean) =>
  `libs/raft/simulation/dist/model-main.js${isShort ? '' : ' --large'}`;

export const memoryTest = (type: string, seed: number) =>
  `${e2e}/memory-main.js --types=${type} --turn=${seed}`;

/** One round with real processes, as the commands of each step. */
export function roundOf(seed: number, isShort: boolean) {
  const size = <T>(full: T, short: T) => (isShort ? short : full);
  const shards = seed % 2 === 0 ? 1 : 4;
  const preset = (name: string, options: string, from = seed) =>
    `${e2e}/soak-main.js --preset=${name} --seed=${from} ${options}`;
  return {
    crash: [preset('crash', `--rounds=${size(20, 1)}`)],
    registers: [preset('registers', `--rounds=${size(12, 4)} --shards=${shards}`)],
    queues: [preset('queues', `--rounds=${size(6, 1)} --shards=${shards}`)],
    agent: [preset('agent', `--rounds=${size(8, 1)} --shards=${shards}`)],
    feeds: [preset('feeds', `--rounds=${size(10, 1)} --shards=${shards}`)],
    fill: [preset('fill', `--runs=${size(10, 1)}`, seed * 10)],
    cache: [preset('cache', `--seconds=${size(120, 5)}`)],
    rebalance: [preset('rebalance', '--shards=4')],
    reshard: [preset('reshard', size('--rounds=2', '--shards=1,2 --rounds=1 --keys=20000'))],
    combined: [preset('combined', size('--rounds=6', '--shards=1,2 --keys=50000'))],
    once: [preset('once', size('--rounds=11', '--rounds-before=2 --rounds=4'))],
    growth: [
      preset('growth', size(`--minutes=10 --shards=${seed % 2 === 0 ? 1 : 2}`, '--nodes=1')),
    ],
    upgrade: size([1, 4], [shards]).map((count) => preset('upgrade', `--shards=${count}`)),
    oracle: [`${e2e}/oracle-main.js --cases=${size(1000, 10)} --seed=${seed}`],
    determinism: [
      `${e2e}/determinism-main.js --calls=${size(100_000, 1000)} --seed=${seed}`,
      // The emulator is too slow for all calls.
      `${e2e}/determinism-main.js --calls=${size(3000, 200)} --seed=${seed} --arm64`,
    ],
    repeats: [`tools/check/repeats.ts${size('', ' rdb-files')}`],
  };
}

export type Step = keyof ReturnType<typeof roundOf>;
