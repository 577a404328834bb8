import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface Project {
  readonly name: string;
  readonly folder: string;
  readonly tags: readonly string[];
}

export interface Import {
  readonly file: string;
  readonly specifier: string;
  /** A file, or the folder of a project that is imported by its name. */
  readonly target: string;
}

/** The formatter begins every statement on its own line, which tells it from code in a string. */
const statement = /^(?:import|export)\s(?:[\w\s{},*$]*\sfrom\s)?'([^']+)'/gm;
const call = /^[^'"`\n]*\bimport\(\s*'([^']+)'/gm;

export function readProjects(): Project[] {
  return globSync('{apps/*,libs/kernel,libs/*/*}/package.json').map((file) => {
    const { name, nx } = JSON.parse(readFileSync(file, 'utf8')) as {
      name: string;
      nx?: { tags?: string[] };
    };
    return { name, folder: dirname(file), tags: nx?.tags ?? [] };
  });
}

/** Returns what these files import from this repository, also as types. */
export function readImports(projects: readonly Project[], files: readonly string[]): Import[] {
  const folders = new Map(projects.map(({ name, folder }) => [name, folder]));
  return files.flatMap((file) => {
    const text = readFileSync(file, 'utf8');
    const calls = text.includes('import(') ? text.matchAll(call) : [];
    return [...text.matchAll(statement), ...calls].flatMap(([, specifier = '']) => {
      const target = specifier.startsWith('.')
        ? join(dirname(file), specifier)
        : folders.get(specifier.split('/', 2).join('/'));
      return target === undefined ? [] : [{ file, specifier, target }];
    });
  });
}
