const { sep } = require('node:path');
const { default: TestRunner } = require('jest-runner');

/** A cluster of real processes under load keeps this many cores busy. */
const coresPerCluster = 2;
/** The harness of kiwi-e2e divides its ports into this many ranges, one for each worker. */
const clustersMax = 4;

const startsServers = ({ path }) => path.includes(`${sep}kiwi-e2e${sep}`);

/**
 * Runs the specs of kiwi-e2e and all others in two lanes, side by side. Clusters that compete for
 * the same cores miss their heartbeats and time limits, so each cluster gets two cores. Their specs
 * also wait a lot, and the other lane uses that time.
 */
module.exports = class {
  supportsEventEmitters = true;
  #config;
  #context;
  #listeners = new Set();

  constructor(config, context) {
    this.#config = config;
    this.#context = context;
  }

  on(event, listener) {
    const entry = [event, listener];
    this.#listeners.add(entry);
    return () => this.#listeners.delete(entry);
  }

  async runTests(tests, watcher, options) {
    const run = (lane, maxWorkers) => {
      const runner = new TestRunner({ ...this.#config, maxWorkers }, this.#context);
      for (const [event, listener] of this.#listeners) runner.on(event, listener);
      return lane.length === 0 ? null : runner.runTests(lane, watcher, options);
    };
    const cores = this.#config.maxWorkers;
    const withServers = tests.filter(startsServers);
    if (options.serial || cores === 1 || withServers.length === 0) return run(tests, cores);
    const clusters = Math.min(Math.floor(cores / coresPerCluster), clustersMax);
    const others = tests.filter((test) => !startsServers(test));
    await Promise.all([run(withServers, clusters), run(others, cores - clusters)]);
  }
};
