import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { freePorts, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { EmptyProject, exampleBelow, firstExample, pack, root } from './empty-project.ts';

/** The libraries for other projects, and what the first example of each README prints. */
const printed = {
  'checkpoint-storage': 'slot-17 42',
  kernel: 'KIWI_CONFIG_INVALID',
  'log-storage': 'hello',
  'raft-core': "{ type: 'committed', index: 2, result: 5 }",
  'raft-transport': 'a: 7 hello',
  rdb: 'session 1900000000000 abc',
  'resp-protocol': '+PONG',
  scripting: String.raw`"$6\r\nhello!\r\n"`,
  simulation: 'committed',
};
const libraries = Object.keys(printed);
const ofOthers = [
  '@grpc/grpc-js',
  '@grpc/proto-loader',
  '@grpc/reflection',
  'cborg',
  'grpc-health-check',
  'koffi',
  'level',
  'msgpackr',
  'wasmoon-lua5.1',
];

/** A process of the README's program, with its output. */
interface Counter {
  readonly id: string;
  readonly child: RunningProgram;
  readonly output: () => string;
}

interface Manifest {
  readonly exports: Record<string, unknown>;
  readonly dependencies: Record<string, string>;
  readonly peerDependencies: Record<string, string>;
}

let project: EmptyProject;
beforeAll(async () => {
  project = await EmptyProject.create();
  await project.install(pack(libraries, project.folder), ofOthers);
});
afterAll(() => project.remove());

const readmeOf = (name: string) => project.read(`node_modules/@kiwi/${name}/README.md`);
const manifestOf = async (name: string) =>
  JSON.parse(await project.read(`node_modules/@kiwi/${name}/package.json`)) as Manifest;

describe.each(Object.entries(printed))('@kiwi/%s, installed from its tarball', (name, output) => {
  it('runs the first example of its README as pasted, and the process ends', async () => {
    await project.write(`${name}.mjs`, firstExample(await readmeOf(name)));
    expect(project.node(`${name}.mjs`)).toContain(output);
  });

  it("has Kiwi's license", async () => {
    const license = await project.read(`node_modules/@kiwi/${name}/LICENSE`);
    expect(license).toBe(readFileSync(join(root, 'LICENSE'), 'utf8'));
  });

  it('names the tarballs that it needs, and asks no registry for them', async () => {
    const needed = new Set([name]);
    for (const library of needed) {
      const { dependencies, peerDependencies } = await manifestOf(library);
      expect(Object.keys(dependencies).join()).not.toContain('@kiwi');
      for (const peer of Object.keys(peerDependencies)) needed.add(peer.replace('@kiwi/', ''));
    }
    const [, named = ''] = /npm install .*kiwi-\{?([\w,-]+)\}?-\*/.exec(await readmeOf(name)) ?? [];
    expect(new Set(named.split(','))).toEqual(needed);
  });
});

describe('the libraries, installed from their tarballs', () => {
  it('have the license of Lua where they run its WebAssembly', async () => {
    const text = await project.read('node_modules/@kiwi/scripting/dist/third-party-licenses.txt');
    expect(text).toMatch(/==== wasmoon-lua5\.1 [^]*Lua\.org, PUC-Rio\.\s+Permission is hereby/);
  });

  it('load and type-check with all their exports', async () => {
    const lines: string[] = [];
    for (const name of await project.files('node_modules/@kiwi')) {
      const paths = Object.keys((await manifestOf(name)).exports);
      for (const path of paths.filter((path) => !path.endsWith('.json'))) {
        lines.push(`export * as m${lines.length} from '@kiwi/${name}${path.slice(1)}';`);
      }
    }
    await project.write('exports.ts', lines.join('\n'));
    await project.compile('exports.ts');
    expect(project.node('exports.js')).toBe('');
  });

  it('contain the programs of their threads', async () => {
    const files = await project.files('node_modules/@kiwi/raft-transport/dist/busy');
    expect(files).toContain('busy-signal-thread.js');
  });
});

describe('raft-core, raft-transport, log-storage and checkpoint-storage together', () => {
  const counters: Counter[] = [];
  beforeAll(async () => {
    const readme = await readmeOf('raft-core');
    await project.write(
      'counter.mjs',
      exampleBelow(readme, 'The same over gRPC, in three processes'),
    );
  });
  afterEach(() => Promise.all(counters.splice(0).map(({ child }) => killed(child))));

  function start(id: string, members: readonly string[]): Counter {
    const child = project.start('counter.mjs', [id, ...members]);
    let output = '';
    const keep = (chunk: Buffer): void => void (output += chunk.toString());
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const counter = { id, child, output: () => output };
    counters.push(counter);
    return counter;
  }

  it("run the README's counter in three processes, even after the leader was killed", async () => {
    const ports = await freePorts(3);
    const ids = ['a', 'b', 'c'];
    const members = ids.map((id, i) => `${id}=127.0.0.1:${ports[i]}`);
    const nodes = ids.map((id) => start(id, members));
    const outputs = (): string => nodes.map((node) => node.output()).join('\n');

    await waitUntil(outputs, () => nodes.every((node) => countOf(node) >= 5));
    const leader = nodes.toSorted((a, b) => termLedBy(b) - termLedBy(a))[0];
    if (leader === undefined || termLedBy(leader) === 0)
      throw new Error(`nobody led:\n${outputs()}`);
    await killed(leader.child);
    const before = countOf(leader);

    // Each leader adds five, and a busy machine may hold more elections than this one.
    const survivors = nodes.filter((node) => node !== leader);
    await waitUntil(outputs, () => survivors.every((node) => countOf(node) > before));
    const count = Math.max(...survivors.map(countOf));
    expect(count % 5).toBe(0);
    expect(count).toBeLessThanOrEqual(5 * outputs().split('is leader').length - 5);

    // The killed node catches up from its log and its peers.
    const address = `127.0.0.1:${ports[ids.indexOf(leader.id)]}`;
    const restarted = start(leader.id, [address]);
    await waitUntil(restarted.output, () => countOf(restarted) >= count);

    restarted.child.kill('SIGTERM');
    await waitUntil('it stops when asked to', () => restarted.child.exitCode !== null);
    expect(restarted.child.exitCode).toBe(0);

    // The node has stored a snapshot and starts with it.
    const snapshots = await project.files(`counter-${leader.id}/snapshots`);
    expect(snapshots).toContainEqual(expect.stringMatching(/^manifest-/));
    const again = start(leader.id, [address]);
    await waitUntil(again.output, () => countOf(again) >= count);
  });
});

/** The last number that a node has printed after these words, or 0. */
function lastNumber({ output }: { output: () => string }, words: string): number {
  return Number([...output().matchAll(new RegExp(`${words} (\\d+)`, 'g'))].at(-1)?.[1] ?? 0);
}

const countOf = (node: { output: () => string }): number => lastNumber(node, 'reads');
const termLedBy = (node: { output: () => string }): number => lastNumber(node, 'is leader in term');

function killed(child: RunningProgram): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  child.kill('SIGKILL');
  return ended;
}
