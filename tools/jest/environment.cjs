const { ModernFakeTimers } = require('@jest/fake-timers');
const { ModuleMocker } = require('jest-mock');
require('./v8-flags.cjs');

/** The symbols under which jest-circus keeps the state of a spec in the global object. */
const stateOfSpec = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL|RETRY_.*)$/;

/**
 * Runs specs with the real global object, as the product runs. In Jest's sandbox, each look-up of a
 * global is slow, and no module outlives its spec. The teardown undoes what Jest and specs change.
 */
module.exports = class {
  global = globalThis;
  moduleMocker = new ModuleMocker(globalThis);
  fakeTimers = null;
  #console = console;
  #process = { env: process.env, exit: process.exit, exitCode: process.exitCode };

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
    this.exportConditions = () => projectConfig.testEnvironmentOptions.customExportConditions;
    process.env = { ...process.env };
    // No spec needs them, and each child would parse them for longer than the rest of its start.
    delete process.env.NODE_EXTRA_CA_CERTS;
  }

  async setup() {
    // A commit tries the same cases in every run.
    const { configureGlobal } = await import('fast-check');
    configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });
  }

  async teardown() {
    this.fakeTimersModern.dispose();
    globalThis.console = this.#console;
    Object.assign(process, this.#process);
    for (const key of Object.getOwnPropertySymbols(globalThis)) {
      if (stateOfSpec.test(key.description)) delete globalThis[key];
    }
  }

  getVmContext() {
    return null;
  }
};
