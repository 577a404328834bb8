import { availableParallelism } from 'node:os';
import commonJs, { type TestEvents } from 'jest-runner';
import { Lanes } from './lanes.ts';

/** The package's types describe only its form for `require`. */
const JestRunner = commonJs as unknown as typeof commonJs.default;

/** The workers inherit these. */
const workerFlags = [
  // Many specs make a node fail on purpose.
  '--disable-warning=RaftWarning',
  '--max-semi-space-size=64',
  // V8 would otherwise shrink the heap whenever a spec waits.
  ...(process.env.TEST_TIER === 'quick'
    ? ['--min-semi-space-size=64', '--initial-old-space-size=1000', '--no-memory-reducer']
    : []),
];

/** Jest starts specs in a fixed order. So it gets copies, which become a spec as they start. */
export default class Runner extends JestRunner {
  #lanes: Lanes | null = null;

  constructor(...args: ConstructorParameters<typeof JestRunner>) {
    super(...args);
    this.on('test-file-success', ([test]) => this.#lanes?.end(test));
    this.on('test-file-failure', ([test]) => this.#lanes?.end(test));
  }

  override on<Name extends keyof TestEvents>(
    event: Name,
    listener: (data: TestEvents[Name]) => void | Promise<void>,
  ): () => void {
    if (event !== 'test-file-start') return super.on(event, listener);
    return super.on(event, async (data) => {
      Object.assign(data[0], await this.#lanes?.take());
      return listener(data);
    });
  }

  override runTests(...[tests, watcher, options]: Parameters<commonJs.default['runTests']>) {
    const { maxWorkers, watch, watchAll } = this._globalConfig;
    // A process keeps the modules that it has loaded, so each run after an edit needs a new one.
    const serial = options.serial && !watch && !watchAll;
    if (!serial) process.execArgv = [...new Set([...process.execArgv, ...workerFlags])];
    const cores = Math.min(maxWorkers, availableParallelism());
    this.#lanes = serial || cores === 1 ? null : new Lanes(tests, cores);
    const copies = tests.map((test) => ({ ...test }));
    return super.runTests(copies, watcher, { serial });
  }
}
