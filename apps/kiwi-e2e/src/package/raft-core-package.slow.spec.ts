import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { EmptyProject, exampleBelow, pack } from './empty-project.ts';

const counterHeading = 'A replicated counter on three nodes in one process';

describe('@kiwi/raft-core, installed from its tarball in an empty project', () => {
  let project: EmptyProject;
  let tarball: string;
  let readme: string;
  beforeAll(async () => {
    project = await EmptyProject.create();
    [tarball = ''] = pack(['raft-core'], project.folder);
    await project.install([tarball]);
    readme = await project.read('node_modules/@kiwi/raft-core/README.md');
  });
  afterAll(() => project.remove());

  it('contains everything it exports, and no dangling references', async () => {
    const files = execFileSync('tar', ['tzf', tarball], { encoding: 'utf8' }).trim().split('\n');
    expect(files).toEqual(
      expect.arrayContaining([
        'package/LICENSE',
        'package/README.md',
        'package/dist/index.js',
        'package/dist/index.d.ts',
        'package/dist/testing/index.js',
      ]),
    );
    const strange = files.filter(
      (file) => !/\/(dist\/.*(\.js|\.d\.ts)|docs\/\w+\.md|[^/]+)$/.test(file),
    );
    expect(strange).toEqual([]);
    expect(files.filter((file) => /spec|test-|manual-|tsbuildinfo/.test(file))).toEqual([]);
    const node = await project.read('node_modules/@kiwi/raft-core/dist/node/raft-node.js');
    expect(node).toContain('class RaftNode');
    expect(node).not.toContain('sourceMappingURL');
  });

  it('has no dependencies, and its manifest contains nothing of the workspace', async () => {
    const manifest = JSON.parse(await project.read('node_modules/@kiwi/raft-core/package.json'));
    expect(manifest).toMatchObject({ name: '@kiwi/raft-core', type: 'module', dependencies: {} });
    expect(Object.keys(manifest)).not.toEqual(expect.arrayContaining(['private']));
    expect(JSON.stringify(manifest)).not.toMatch(/@kiwi\/source|"nx"/);
    const lock = JSON.parse(await project.read('package-lock.json'));
    expect(Object.keys(lock.packages)).toEqual(['', 'node_modules/@kiwi/raft-core']);
  });

  it("runs the README's counter and its reference by example as pasted", async () => {
    const parts = [counterHeading, 'API by example'].map((it) => exampleBelow(readme, it));
    const report =
      'console.log(JSON.stringify({ role, commitIndex, index, counter: counters[i], peers: peers.length, now: leader.role }));';
    await project.write('counter.mjs', [...parts, report].join('\n'));
    const lines = project.node('counter.mjs').trim().split('\n');
    expect(lines[0]).toBe('[ 5, 5, 5 ]');
    // At its ticks, the leader logs the directories of the members between the proposals.
    const proposed = Number(/^entry (\d+): the counter is 6$/.exec(lines[1] ?? '')?.[1]);
    expect(proposed).toBeGreaterThanOrEqual(4);
    const seen = JSON.parse(lines.at(-1) ?? '');
    expect(seen).toMatchObject({ role: 'leader', peers: 2, counter: 8 });
    expect(seen.index).toBeGreaterThanOrEqual(proposed + 2);
    expect(seen.commitIndex).toBeGreaterThanOrEqual(seen.index);
    expect(seen.now).not.toBe('leader');
  });

  it('exports the contract suites for third-party storages and transports', async () => {
    await project.write(
      'suites.ts',
      `import { MemoryLogStorage, MemorySnapshotStore } from '@kiwi/raft-core';
import { logStorageSuite, snapshotStoreSuite, TextMap, transportSuite } from '@kiwi/raft-core/testing';
for (const { run } of logStorageSuite) {
  await run(async () => {
    const storage = new MemoryLogStorage();
    return { create: () => storage, dispose: async () => {} };
  });
}
for (const { run } of snapshotStoreSuite) {
  const stores = new Map<string, MemorySnapshotStore>();
  await run(async () => ({
    start: async (node) => {
      const machine = new TextMap();
      const store = new MemorySnapshotStore(machine, stores.get(node));
      stores.set(node, store);
      return {
        store,
        set: (key, value) => machine.set(key, value),
        contents: () => machine.contents(),
        breakNextSave: () => machine.breakNextSave(),
      };
    },
    dispose: async () => {},
  }));
}
console.log(logStorageSuite.length, transportSuite.length, snapshotStoreSuite.length);
`,
    );
    await project.compile('suites.ts');
    const cases = project.node('suites.js').trim().split(' ').map(Number);
    expect(cases).toHaveLength(3);
    for (const count of cases) expect(count).toBeGreaterThan(5);
  });

  it('rejects a program that misuses it, at compile time', async () => {
    await project.write(
      'misuse.ts',
      `import { RaftNode } from '@kiwi/raft-core';
new RaftNode({ id: 1 });
`,
    );
    await expect(project.compile('misuse.ts')).rejects.toThrow(/misuse\.ts/);
  });
});
