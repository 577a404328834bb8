// The licenses of other projects ask that copies of their code include them.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace.ts';

interface Contents {
  /** The files that the bundler has read, from the root. */
  bundled?: string[];
  /** The names of the packages that it loads when it runs. */
  dependencies: string[];
}

interface ForeignManifest {
  name: string;
  version: string;
  license?: string;
  author?: string | { name: string };
}

const licensesFile = 'third-party-licenses.txt';

/** The folder and the name of the package of another project that a file belongs to. */
export const packagePattern = /^.*node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)/;

/** Packages with compiled code of a further project, whose license they do not include. */
const compiledInto = {
  'wasmoon-lua5.1': { title: 'Lua 5.1 (MIT), the WebAssembly of wasmoon-lua5.1', file: 'lua.txt' },
};

/** Packages that stay outside the bundle. Some of those that they load lack the license's text. */
const loadedOnDemand = ['@aws-sdk/client-s3', '@smithy/core'];

const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8').trim();

/** Writes the licenses for a package into `folder`, unless it needs none. */
export function writeLicenses(folder: string, { bundled = [], dependencies }: Contents) {
  const packages = new Set(bundled.flatMap((file) => packagePattern.exec(file)?.[0] ?? []));
  for (const name of loadedOnDemand) {
    if (dependencies.includes(name)) packages.add(`node_modules/${name}`);
  }
  const sections = [...packages].sort().map(sectionOf);
  for (const [name, { title, file }] of Object.entries(compiledInto)) {
    if (!dependencies.includes(name)) continue;
    sections.push(sectionOf(`node_modules/${name}`));
    sections.push(`==== ${title}\n\n${read('tools/package/licenses', file)}`);
  }
  if (sections.length === 0) return;
  const opening = 'This package contains or runs code of the following projects.';
  writeFileSync(join(folder, licensesFile), `${[opening, ...new Set(sections)].join('\n\n')}\n`);
}

function sectionOf(folder: string) {
  const manifest: ForeignManifest = JSON.parse(read(folder, 'package.json'));
  const texts = readdirSync(join(root, folder), { withFileTypes: true })
    .filter((file) => file.isFile() && /^(licen[cs]e|copying|notice)/i.test(file.name))
    .map((file) => read(folder, file.name));
  const title = `==== ${manifest.name} ${manifest.version} (${manifest.license})`;
  return [title, ...(texts.length > 0 ? texts : [declaredLicense(manifest)])].join('\n\n');
}

/** The standard text for a package that only names its license. Kiwi's own has the same terms. */
function declaredLicense({ name, license, author }: ForeignManifest) {
  if (license !== 'MIT' || author === undefined) {
    throw new Error(`The package ${name} has no license text, so it cannot be bundled.`);
  }
  const holder = typeof author === 'string' ? author : author.name;
  return read('LICENSE').replace(/^Copyright .*/m, `Copyright (c) ${holder}`);
}
