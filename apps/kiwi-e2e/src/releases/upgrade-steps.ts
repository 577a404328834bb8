import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { previousRelease } from '@kiwi/rpc';
import { root } from '../docs/repository-files.ts';

/** The last part of a dotted name says what has gone. Flags spell it with hyphens. */
const namesIn = (text: string) =>
  text
    .replaceAll('--', '')
    .replaceAll('-', '_')
    .match(/\w+(?![\w.])/g) ?? [];

/** The names that may go, because the changelog has a step for those who use them. */
export class UpgradeSteps {
  readonly #names: ReadonlySet<string>;

  constructor(changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8')) {
    const [unreleased = ''] = changelog.split(`\n## ${previousRelease}.`);
    const [, steps = ''] = /\n### Upgrade steps\n(.*?)(?:\n##|$)/s.exec(unreleased) ?? [];
    this.#names = new Set(steps.match(/`[^`\n]+`/g)?.flatMap(namesIn));
  }

  name(word: string): boolean {
    return this.#names.has(word);
  }

  /** Takes a line of a surface. Flags go with their setting. */
  cover(line: string): boolean {
    const name = line.split(' ').at(-1) ?? '';
    const last = namesIn(name).at(-1) ?? '';
    return this.name(last) || (line.startsWith('flag ') && this.name(last.replace(/^[^_]+_/, '')));
  }
}
