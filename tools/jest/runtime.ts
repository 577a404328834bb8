import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type * as Globals from '@jest/globals';
import { transformSync, type Options } from '@swc/core';
import commonJs from 'jest-runtime';
import { anyComputingSpec } from './computing-specs.ts';
import { provideGlobals } from './globals.ts';
import { ModuleLoader } from './module-loader.ts';
import { quickExpect } from './quick-expect.ts';

/** The package's types describe only its form for `require`. */
const JestRuntime = commonJs as unknown as typeof commonJs.default;

type Arguments = ConstructorParameters<typeof JestRuntime>;
type Coverage = ReturnType<commonJs.default['getAllCoverageInfoCopy']>;

/** The longest time that a timer can wait. */
const noLimitMs = 2 ** 31 - 1;

const loader = new ModuleLoader();

/** The paths of the source maps, by URL. Each is written when a stack trace first needs it. */
const sourceMaps = new (class extends Map<string, string> {
  /** For each loaded module, a function that runs Jest's transformer. */
  readonly transforms = new Map<string, () => { sourceMapPath: string | null }>();

  override get(url: string): string | undefined {
    const path = this.transforms.get(url)?.().sourceMapPath;
    this.transforms.delete(url);
    if (path) this.set(url, path);
    return super.get(url);
  }
})();

const asEsModule = {
  supportsDynamicImport: true,
  supportsExportNamespaceFrom: true,
  supportsStaticESM: true,
  supportsTopLevelAwait: true,
};

/** Avoids Jest's transformer, which takes longer to cache a file than to compile it. */
function compilerOf([config, , , transformer, , coverage]: Arguments) {
  const swcOptions = config.transform[0]?.[2] as Options;
  return (filename: string, url: string): string => {
    const transform = () => transformer.transform(filename, { ...asEsModule, ...coverage });
    sourceMaps.transforms.set(url, transform);
    if (coverage.collectCoverage) return transform().code;
    const source = readFileSync(filename, 'utf8');
    return transformSync(source, { ...swcOptions, filename, sourceMaps: false }).code;
  };
}

/**
 * Loads specs with the `ModuleLoader` of the worker instead of a new registry for each. So modules
 * cannot be mocked: a spec passes its stand-ins as arguments.
 */
export default class Runtime extends JestRuntime {
  readonly #specPath: string;

  constructor(...args: Arguments) {
    const { getBuiltinModule } = process;
    super(...args);
    // Jest has replaced it, for the whole worker.
    process.getBuiltinModule = getBuiltinModule;
    this.#specPath = args[6];
    loader.begin(compilerOf(args));
  }

  /** Jest's own loader of ES modules needs a flag of Node.js, so it would say no. */
  override unstable_shouldLoadAsEsm(path: string): boolean {
    return path.endsWith('.ts');
  }

  override unstable_importModule(path: string): Promise<unknown> {
    const globals = this.requireModuleOrMock<typeof Globals>(this.#specPath, '@jest/globals');
    if (this.#specPath.match(anyComputingSpec)) globals.jest.setTimeout(noLimitMs);
    provideGlobals({ ...globals, expect: quickExpect(globals.expect) });
    return import(pathToFileURL(path).href);
  }

  /** Jest loads jest-circus with this. It holds the tests of one spec, so it must be new. */
  override requireInternalModule<T>(path: string): T {
    const require = createRequire(path);
    delete require.cache[path];
    return require(path) as T;
  }

  /** The counters outlive a spec as their modules do, so each spec takes only its own counts. */
  override getAllCoverageInfoCopy(): Coverage {
    const { __coverage__: all = {} } = globalThis as { __coverage__?: Coverage };
    const reached: Coverage = {};
    for (const [path, file] of Object.entries(all)) {
      const { s, f, b } = file;
      if (![s, f].some((counts) => Object.values(counts).some(Boolean))) continue;
      reached[path] = { ...file, ...structuredClone({ s, f, b }) };
      for (const counts of [s, f]) for (const id in counts) counts[id] = 0;
      for (const counts of Object.values(b)) counts.fill(0);
    }
    return reached;
  }

  override getSourceMaps(): Map<string, string> {
    return sourceMaps;
  }
}
