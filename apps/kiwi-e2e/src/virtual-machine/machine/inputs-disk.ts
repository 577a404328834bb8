import { copyFileSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../docs/repository-files.ts';
import { buildPreviousRelease } from '../../releases/previous-build.ts';
import { onHost } from './host-programs.ts';

const packageOptions = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];

/**
 * Writes a tar file that the guest unpacks into `/inputs`, and returns its path.
 *
 * - `present/source` and `previous/source` have a release's files, and its tarball in `dist`.
 * - `offline/root` has npm's cache with every package that a build or an installation needs.
 * - `base.tar` is the base image, with that cache.
 */
export function writeInputs(system: string, folder: string): string {
  const inputs = join(folder, 'inputs');
  const home = join(inputs, 'offline/root');
  const cache = `--cache=${join(home, '.npm')}`;
  const present = join(folder, 'present');
  const previous = join(inputs, 'previous/source');
  mkdirSync(home, { recursive: true });
  writeFileSync(join(home, '.npmrc'), 'offline=true\nupdate-notifier=false\n');

  const files = onHost('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  for (const file of files.split('\0').slice(0, -1)) cpSync(join(root, file), join(present, file));
  cpSync(present, join(inputs, 'present/source'), { recursive: true });
  onHost('npm', ['ci', cache, ...packageOptions], present);

  const server = buildPreviousRelease();
  const checkout = server.slice(0, server.lastIndexOf('/apps/'));
  cpSync(join(checkout, 'deploy'), join(previous, 'deploy'), { recursive: true });

  for (const [release, source] of Object.entries({ present, previous: checkout })) {
    const to = `--to=${join(inputs, release, 'source/dist/packages')}`;
    const tarball = onHost('npm', ['run', '--silent', 'package', '--', 'kiwi', to], source);
    const prefix = `--prefix=${join(folder, 'installed', release)}`;
    onHost('npm', ['install', '--global', prefix, cache, ...packageOptions, tarball], folder);
  }

  copyFileSync(join(system, 'base.tar'), join(inputs, 'base.tar'));
  onHost('tar', ['-rf', '../base.tar', './root/.npm', './root/.npmrc'], join(inputs, 'offline'));
  onHost('tar', ['-cf', '../inputs.tar', '.'], inputs);
  return join(folder, 'inputs.tar');
}
