const { createRequire } = require('node:module');
const { default: Runtime } = require('jest-runtime');
const ModuleLoader = require('./module-loader.cjs');

const loader = new ModuleLoader();
const sourceMaps = new Map();

const asEsModule = {
  supportsDynamicImport: true,
  supportsExportNamespaceFrom: true,
  supportsStaticESM: true,
  supportsTopLevelAwait: true,
};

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
      globals: () => this.requireModuleOrMock(specPath, '@jest/globals'),
      resolve: (specifier, importer) => resolver.resolveModule(importer, specifier, options),
      compile(path) {
        const { code, sourceMapPath } = transformer.transform(path, { ...asEsModule, ...coverage });
        sourceMaps.set(path, sourceMapPath);
        return code;
      },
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
