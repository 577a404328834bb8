import { setFlagsFromString } from 'node:v8';
import { ModernFakeTimers } from '@jest/fake-timers';
import { configureGlobal } from 'fast-check';
import { ModuleMocker } from 'jest-mock';
import type { Config } from 'jest-runner';

// A later spec needs the same functions again.
setFlagsFromString('--no-flush-bytecode');

/** The symbols under which jest-circus keeps the state of a spec in the global object. */
const stateOfSpec = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL|RETRY_.*)$/;

/**
 * Runs specs with the real global object, as the product runs. In Jest's sandbox, each look-up of a
 * global is slow, and no module outlives its spec. The teardown undoes what Jest and specs change.
 */
export default class Environment {
  readonly global = globalThis;
  readonly moduleMocker = new ModuleMocker(globalThis);
  readonly fakeTimers = null;
  readonly fakeTimersModern: ModernFakeTimers;
  readonly #console = console;
  readonly #process = { env: process.env, exit: process.exit, exitCode: process.exitCode };

  constructor({ projectConfig }: { projectConfig: Config.ProjectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
    process.env = { ...process.env };
    // No spec needs them, and each child would parse them for longer than the rest of its start.
    delete process.env.NODE_EXTRA_CA_CERTS;
    // A spec may start Jest itself, and expect it to fail.
    delete process.env.CHECK_REPORT;
  }

  setup(): void {
    // A commit tries the same cases in every run.
    configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });
  }

  teardown(): void {
    this.fakeTimersModern.dispose();
    globalThis.console = this.#console;
    Object.assign(process, this.#process);
    for (const key of Object.getOwnPropertySymbols(globalThis)) {
      if (stateOfSpec.test(key.description ?? '')) Reflect.deleteProperty(globalThis, key);
    }
  }

  getVmContext(): null {
    return null;
  }
}
