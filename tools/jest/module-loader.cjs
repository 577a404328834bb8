const { isBuiltin } = require('node:module');
const { dirname, sep } = require('node:path');
const { pathToFileURL } = require('node:url');
const { SourceTextModule, SyntheticModule } = require('node:vm');

const jestGlobals = '@jest/globals';

/**
 * Loads ES modules and keeps them from one spec to the next, with the machine code that V8 has made
 * for them. Loading and optimizing the libraries again takes longer than most specs do.
 *
 * Only the modules that import `@jest/globals`, directly or not, are evaluated for each spec.
 */
module.exports = class ModuleLoader {
  /** The promise of each module, by its path or by the name of a built-in module. */
  #modules = new Map();
  /** For each module, the paths of those that import it. */
  #importers = new Map();
  #linking = Promise.resolve();
  #spec;

  /**
   * Begins a spec. `spec.resolve(specifier, importer)` returns a path, `spec.compile(path)` returns
   * JavaScript, and `spec.globals()` returns the exports of `@jest/globals`.
   */
  begin(spec) {
    this.#spec = spec;
    this.#forget(jestGlobals);
  }

  /** Evaluates a module, unless that has happened before, and returns it. */
  async import(id) {
    try {
      const module = await this.#load(id);
      // Two graphs that share modules cannot be linked at the same time.
      const linked = this.#linking.then(() => this.#link(module));
      this.#linking = linked.catch(() => undefined);
      await linked;
      await module.evaluate();
      return module;
    } catch (error) {
      // Modules that are linked halfway would fail the next spec too.
      this.#modules.clear();
      throw error;
    }
  }

  async #link(module) {
    if (module.status !== 'unlinked') return;
    await module.link((specifier, { identifier }) =>
      this.#load(this.#resolve(specifier, identifier)),
    );
  }

  #resolve(specifier, importer) {
    const isFile = specifier !== jestGlobals && !isBuiltin(specifier);
    const id = isFile ? this.#spec.resolve(specifier, importer) : specifier;
    if (!this.#importers.has(id)) this.#importers.set(id, new Set());
    this.#importers.get(id).add(importer);
    return id;
  }

  #load(id) {
    if (!this.#modules.has(id)) this.#modules.set(id, this.#create(id));
    return this.#modules.get(id);
  }

  async #create(id) {
    if (id === jestGlobals) return moduleWith(this.#spec.globals());
    if (isBuiltin(id)) return moduleWith(await import(id));
    const url = pathToFileURL(id).href;
    if (!id.endsWith('.ts') || id.includes(`${sep}node_modules${sep}`)) {
      return moduleWith(await import(url));
    }
    return new SourceTextModule(this.#spec.compile(id), {
      identifier: id,
      initializeImportMeta: (meta) =>
        Object.assign(meta, { url, filename: id, dirname: dirname(id) }),
      importModuleDynamically: (specifier) => this.import(this.#resolve(specifier, id)),
    });
  }

  #forget(id) {
    const importers = this.#importers.get(id) ?? [];
    this.#modules.delete(id);
    this.#importers.delete(id);
    for (const importer of importers) this.#forget(importer);
  }
};

function moduleWith(exports) {
  const names = Object.keys(exports);
  return new SyntheticModule(names, function () {
    for (const name of names) this.setExport(name, exports[name]);
  });
}
