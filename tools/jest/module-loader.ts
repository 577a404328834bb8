import { registerHooks, type LoadHookSync, type ResolveHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';

const jestGlobals = new URL('./globals.ts', import.meta.url).href;
const ownSource = /^file:(?!.*\/node_modules\/).*\.ts(\?|$)/;

type Compile = (path: string, url: string) => string;

/**
 * Lets Node.js load the specs. It keeps modules from one spec to the next, with the machine code
 * that V8 has made for them. Loading and optimizing the libraries again takes longer than most
 * specs do.
 *
 * Only the modules that import `@jest/globals`, directly or not, are evaluated for each spec. They
 * get a new URL for that.
 */
export class ModuleLoader {
  /** How often each module has been forgotten. All keys are URLs without a query. */
  readonly #versions = new Map<string, number>();
  readonly #importers = new Map<string, Set<string>>();
  /** The URL for each folder and specifier, because resolving costs as much as compiling. */
  readonly #resolved = new Map<string, string>();
  #compile: Compile | undefined;

  /** Begins a spec. `compile` returns the JavaScript for a file of TypeScript. */
  begin(compile: Compile): void {
    if (this.#compile === undefined) registerHooks({ resolve: this.#resolve, load: this.#load });
    this.#compile = compile;
    this.#forgetImportersOf(jestGlobals);
  }

  readonly #resolve: ResolveHookSync = (specifier, context, next) => {
    const { parentURL = '', conditions } = context;
    if (!ownSource.test(parentURL) || !conditions.includes('import')) return next(specifier);
    const [importer = ''] = parentURL.split('?');
    const key = `${importer.slice(0, importer.lastIndexOf('/'))} ${specifier}`;
    let url = specifier === '@jest/globals' ? jestGlobals : this.#resolved.get(key);
    if (url === undefined) {
      // Specs import the other libraries from their sources, never from dist/.
      const found = next(specifier, { conditions: ['@kiwi/source', ...conditions] });
      if (!ownSource.test(found.url)) return found;
      url = found.url;
      this.#resolved.set(key, url);
    }
    this.#importers.set(url, (this.#importers.get(url) ?? new Set<string>()).add(importer));
    const version = this.#versions.get(url);
    return { url: version === undefined ? url : `${url}?${version}`, shortCircuit: true };
  };

  readonly #load: LoadHookSync = (url, context, next) => {
    if (this.#compile === undefined || !ownSource.test(url)) return next(url, context);
    return { format: 'module', source: this.#compile(fileURLToPath(url), url), shortCircuit: true };
  };

  #forgetImportersOf(url: string): void {
    const importers = this.#importers.get(url) ?? [];
    this.#importers.delete(url);
    for (const importer of importers) {
      this.#versions.set(importer, (this.#versions.get(importer) ?? 0) + 1);
      this.#forgetImportersOf(importer);
    }
  }
}
