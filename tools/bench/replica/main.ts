// Measures @kiwi/replica beside two other Raft libraries: npm run bench -- replica.
//
// Each driver is one member, with the arguments DIRECTORY NUMBER ADDRESS ADDRESS ADDRESS. It prints
// a line when it is ready. For each line "IN_FLIGHT SECONDS" it then prints "null" unless it leads,
// and otherwise submits commands and prints [per second, median ms, p99 ms].
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { freePorts } from '@kiwi/test-cluster';
import { at, namesOf } from '../../common/lists.ts';
import type { OptionsOf } from '../common/options.ts';
import { grouped, pause, runProgram, say } from '../common/program.ts';
import type { Program } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { inTurn, median } from '../common/statistics.ts';

const here = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const pySyncObjVersion = '0.3.17';
const pythonPackages = resolve('bench-results', `pysyncobj-${pySyncObjVersion}`);

interface Library {
  label: string;
  hasJit?: boolean;
  syncs: string;
  /** Returns the command of the library's driver. */
  prepare(): string[];
}

const libraries: Record<'kiwi' | 'hashicorp' | 'pysyncobj', Library> = {
  kiwi: {
    label: '@kiwi/replica',
    hasJit: true,
    syncs: 'the log, once for each write',
    prepare: () => [process.execPath, here('member.ts')],
  },
  hashicorp: {
    label: 'hashicorp/raft with Bolt',
    syncs: "Bolt's pages and then its root, for each write",
    prepare() {
      const program = resolve('bench-results', 'hashicorp-member');
      execFileSync('go', ['build', '-buildvcs=false', '-o', program], { cwd: here('hashicorp') });
      return [program];
    },
  },
  pysyncobj: {
    label: 'PySyncObj with its journal',
    syncs: 'nothing: the journal is a mapped file',
    prepare() {
      const install = ['install', '--target', pythonPackages, `pysyncobj==${pySyncObjVersion}`];
      if (!existsSync(pythonPackages)) execFileSync('python3', ['-m', 'pip', ...install]);
      return ['python3', here('member.py')];
    },
  },
};

const definition = {
  command: 'bench -- replica',
  summary:
    'Runs three processes of each Raft library, whose leader submits commands of 100 bytes.\n' +
    'It needs go and python3, and installs the other libraries from their registries.',
  numbers: {
    rounds: [2, 1, 100, 'new clusters of each library, in turn'],
    seconds: [2, 0.1, 600, 'for each load, after a warm-up'],
    warmup: [20, 0.1, 600, 'seconds in which Node.js compiles the code'],
    port: [0, 0, 65_533, 'the first of three ports; 0 takes free ones'],
  },
  lists: { only: [namesOf(libraries), 'libraries'] },
} as const;

await runProgram(definition, async (tools) => {
  const { options } = tools;
  const chosen = options.only.map((name) => {
    return {
      ...libraries[name],
      command: libraries[name].prepare(),
      rounds: new Array<number[]>(),
    };
  });
  for (let round = 0; round < options.rounds; round++) {
    for (const library of inTurn(round, chosen)) {
      const { label, rounds } = library;
      rounds.push(await measure(library, tools));
      say(`round ${round + 1}, ${label}: ${cellsOf(at(rounds, -1)).join(', ')}`);
    }
  }
  const head = ['Library', 'Per second, 256 in flight', 'p50, one', 'p99, one', 'What it syncs'];
  const rows = chosen.map(({ label, syncs, rounds }) => {
    const medians = at(rounds, 0).map((_, i) => median(rounds.map((figures) => at(figures, i))));
    return [label, ...cellsOf(medians), syncs];
  });
  say(`\n${renderTable([head, ...rows])}`);
});

function cellsOf([rate = NaN, ...times]: number[]) {
  return [grouped(rate), ...times.map((ms) => `${ms.toFixed(2)} ms`)];
}

async function measure(
  { command, hasJit }: Library & { command: string[] },
  { options, directory, cleanup }: Program<OptionsOf<typeof definition>>,
) {
  const { port, seconds } = options;
  const warmUpSeconds = hasJit ? options.warmup : seconds / 2;
  const limitMs = Math.ceil(1000 * (30 + warmUpSeconds + 4 * seconds));
  const ports = port === 0 ? await freePorts(3) : [port, port + 1, port + 2];
  const addresses = ports.map((number) => `127.0.0.1:${number}`);
  const members = addresses.map((_, i) =>
    start([...command, mkdtempSync(join(directory, 'data-')), String(i), ...addresses], limitMs),
  );
  const stop = () => Promise.all(members.map((member) => member.stop()));
  cleanup(stop);
  await Promise.all(members.map((member) => member.line()));
  const load = async (inFlight: number, duration: number) => {
    for (let i = 0; ; i++) {
      const figures: [rate: number, p50Ms: number, p99Ms: number] | null = JSON.parse(
        await at(members, i % 3).line(`${inFlight} ${duration}\n`),
      );
      if (figures !== null) return figures;
      await pause(10);
    }
  };
  // V8 compiles the path of an entry after thousands of them, and one writer makes the most.
  await load(256, seconds);
  await load(1, warmUpSeconds);
  const [, ...times] = await load(1, seconds);
  await load(256, seconds / 2);
  const [rate] = await load(256, seconds);
  await stop();
  return [rate, ...times];
}

function start([program = '', ...args]: string[], limitMs: number) {
  const child = spawn(program, args, {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, PYTHONPATH: pythonPackages },
    timeout: limitMs,
  });
  const ended = once(child, 'exit');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    async line(request = '') {
      child.stdin.write(request);
      const { done, value } = await lines.next();
      if (done) throw new Error(`This driver has ended: ${program} ${args.join(' ')}`);
      return value;
    },
    stop() {
      child.kill('SIGKILL');
      return ended;
    },
  };
}
