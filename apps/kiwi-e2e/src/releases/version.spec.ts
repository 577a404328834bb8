import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { release } from '@kiwi/kernel';
import { repositoryFiles, root } from '../docs/repository-files.ts';
import { recordOf, releases } from './release-list.ts';
import { kindsIn } from './stored-data.ts';

const read = (file: string): string => readFileSync(join(root, file), 'utf8');

it('all packages, the Helm chart and its image have the version that the program reports', () => {
  const manifests = repositoryFiles().filter((file) => basename(file) === 'package.json');
  expect(manifests).toContain('package.json');
  expect(manifests.filter((file) => JSON.parse(read(file)).version !== release)).toEqual([]);
  expect(read('deploy/helm/kiwi/Chart.yaml')).toContain(`\nversion: ${release}\n`);
  expect(read('deploy/kubernetes/kiwi.yaml')).toContain(`/kiwi:${release}\n`);
});

it('the lock file has that version, and names no registry', () => {
  const lock = read('package-lock.json');
  expect(JSON.parse(lock).version).toBe(release);
  expect(lock.match(/"resolved": "\w+:.*/g)).toBeNull();
});

it('every release has recorded data, and only the newest may lack its commit', () => {
  for (const { number } of releases) expect(kindsIn(recordOf(number))).toContain('three');
  expect(releases.slice(0, -1).filter(({ commit }) => commit === null)).toEqual([]);
});
