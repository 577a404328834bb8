import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { freePorts, KiwiProcess, runProgram, serverProgram } from '@kiwi/test-cluster';
import { needsSystem } from '@kiwi/test-needs';
import { deployPath, imageVariables, readDeployFile } from './deploy-files.ts';

const secrets = { KIWI_REQUIREPASS: 'password', KIWI_CLUSTER_SECRET: 'a-secret-for-the-members' };

it.each([
  'kubernetes/kiwi.yaml',
  'kubernetes/kustomization.yaml',
  'container/compose.yaml',
  'container/Containerfile',
  'systemd/kiwi.service',
])('%s uses only variables that Kiwi reads', (file) => {
  const manual = readDeployFile('../docs/reference/configuration.md');
  const names = readDeployFile(file).match(/\bKIWI_[A-Z_]+/g) ?? [];
  expect(names).not.toEqual([]);
  expect(names.filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
});

it('the configuration for systemd is valid with shards', async () => {
  const args = ['--config', deployPath('systemd/kiwi.conf'), '--shards=4', '--check-config'];
  const result = await runProgram(process.execPath, [serverProgram, ...args], { env: secrets });
  expect(result).toMatchObject({ code: 0 });
});

needsSystem(describe, 'bash')('With the variables of the image, a node', () => {
  let folder: string;
  let node: KiwiProcess | undefined;
  const inFolder = (path: string) => join(folder, path);
  const variables = () =>
    Object.fromEntries(
      Object.entries(imageVariables()).map(([name, value]) => [
        name,
        value.startsWith('/') ? inFolder(basename(value)) : value,
      ]),
    );
  const checkHealth = () =>
    runProgram('bash', [deployPath('container/healthcheck.sh')], { env: variables() });

  async function prepare(...flags: readonly string[]): Promise<KiwiProcess> {
    const [port = 0] = await freePorts(1);
    const settings = `bind 127.0.0.1\nport ${port}\ndir ${inFolder('volume')}\n`;
    await writeFile(inFolder('kiwi.conf'), settings);
    node = new KiwiProcess(port, [`--config=${inFolder('kiwi.conf')}`, ...flags]);
    node.variables = variables();
    return node;
  }

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kiwi-image-'));
  });
  afterEach(async () => {
    await node?.kill();
    await rm(folder, { recursive: true });
  });

  it('follows a mounted file, and the health check finds its port', async () => {
    const started = await prepare();
    await started.start();
    expect(existsSync(inFolder('volume/log'))).toBe(true);
    expect(existsSync(inFolder('data'))).toBe(false);
    expect(await checkHealth()).toEqual({ code: 0, output: '' });
    await started.kill();
    expect(await checkHealth()).toMatchObject({ code: 1 });
  });

  it('does not start empty beside the data that the image of 1.3 has kept in /data', async () => {
    const former = await prepare(`--data-dir=${inFolder('data')}`);
    await former.start();
    await former.stop();
    const refused = await prepare();
    refused.launch();
    expect(await refused.exited()).toBe(1);
    expect(refused.output).toContain(`set KIWI_DATA_DIR=${inFolder('data')}`);
  });

  it('fails the health check if it answers that it is not healthy', async () => {
    const server = createServer((_, response) => response.writeHead(503).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    await writeFile(inFolder('kiwi-address'), `127.0.0.1 ${port}\n`);
    expect(await checkHealth().finally(() => server.close())).toEqual({ code: 1, output: '' });
  });
});
