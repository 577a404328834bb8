import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runProgram, serverProgram } from '@kiwi/test-cluster';
import { deployPath, readDeployFile } from './deploy-files.ts';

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

it('the health check of the image asks the configured port', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kiwi-image-'));
  const statuses = [200, 503];
  const node = createServer((_, response) => response.writeHead(statuses.shift() ?? 500).end());
  try {
    await new Promise<void>((resolve) => node.listen(0, '127.0.0.1', resolve));
    const { port } = node.address() as AddressInfo;
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${serverProgram}" "$@"\n`;
    await writeFile(join(folder, 'kiwi'), launcher, { mode: 0o755 });
    await writeFile(join(folder, 'cmdline'), `tini\0--\0kiwi\0serve\0--port\0${port}\0`);
    const args = [deployPath('container/healthcheck.mjs'), join(folder, 'cmdline')];
    const env = { ...secrets, PATH: folder, KIWI_BINDING: '0.0.0.0' };
    for (const code of [0, 1]) {
      expect(await runProgram(process.execPath, args, { env })).toMatchObject({ code, output: '' });
    }
  } finally {
    node.close();
    await rm(folder, { recursive: true });
  }
});
