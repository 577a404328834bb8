const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { transformSync } = require('@swc/core');
const { default: Runtime } = require('jest-runtime');
const ModuleLoader = require('./module-loader.cjs');
const { quickExpect } = require('./quick-expect.cjs');

const loader = new ModuleLoader();

/** The paths of the source maps. Each is written when a stack trace first needs it. */
const sourceMaps = new (class extends Map {
  /** For each loaded module, a function that runs Jest's transformer. */
  transforms = new Map();

  get(path) {
    const transform = this.transforms.get(path);
    if (this.transforms.delete(path)) this.set(path, transform().sourceMapPath);
    return super.get(path);
  }
})();

const asEsModule = {
  supportsDynamicImport: true,
  supportsExportNamespaceFrom: true,
  supportsStaticESM: true,
  supportsTopLevelAwait: true,
};

/** Avoids Jest's transformer, which takes longer to cache a file than to compile it. */
function compilerOf(config, transformer, coverage) {
  const [[, , swcOptions]] = config.transform;
  return (filename) => {
    const transform = () => transformer.transform(filename, { ...asEsModule, ...coverage });
    sourceMaps.transforms.set(filename, transform);
    if (coverage.collectCoverage) return transform().code;
    const source = readFileSync(filename, 'utf8');
    return transformSync(source, { ...swcOptions, filename, sourceMaps: false }).code;
  };
}

/**
 * Loads specs with the `ModuleLoader` of the worker instead of a new registry for each. So modules
 * cannot be mocked: a spec passes its stand-ins as arguments.
 */
module.exports = class extends Runtime {
  constructor(config, environment, resolver, transformer, cacheFS, coverage, specPath, ...rest) {
    super(config, environment, resolver, transformer, cacheFS, coverage, specPath, ...rest);
    const conditions = ['import', 'default', ...environment.exportConditions()];
    const options = Object.freeze({ conditions });
    loader.begin({
      globals: () => {
        const globals = this.requireModuleOrMock(specPath, '@jest/globals');
        return { ...globals, expect: quickExpect(globals.expect) };
      },
      resolve: (specifier, importer) => resolver.resolveModule(importer, specifier, options),
      compile: compilerOf(config, transformer, coverage),
    });
  }

  unstable_importModule(path) {
    return loader.import(path);
  }

  /** Jest loads jest-circus with this. It holds the tests of one spec, so it must be new. */
  requireInternalModule(path) {
    delete require.cache[path];
    return createRequire(path)(path);
  }

  /** The counters outlive a spec as their modules do, so each spec takes only its own counts. */
  getAllCoverageInfoCopy() {
    const reached = {};
    for (const [path, file] of Object.entries(globalThis.__coverage__ ?? {})) {
      const { s, f, b } = file;
      if (![s, f].some((counts) => Object.values(counts).some(Boolean))) continue;
      reached[path] = { ...file, ...structuredClone({ s, f, b }) };
      for (const counts of [s, f, ...Object.values(b)]) for (const id in counts) counts[id] = 0;
    }
    return reached;
  }

  getSourceMaps() {
    return sourceMaps;
  }

  /** The original would replace `process.getBuiltinModule` for the whole worker. */
  installGetBuiltinModule() {
    // Specs use the real one.
  }
};
