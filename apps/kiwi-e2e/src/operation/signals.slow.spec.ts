import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

it('tells systemd when it serves', async () => {
  const cluster = await KiwiCluster.prepared(1);
  const { PATH } = process.env;
  try {
    // Stands in for the program of systemd, and writes down how it is called.
    const told = join(cluster.directory, 'told');
    const program = join(cluster.directory, 'systemd-notify');
    await writeFile(program, `#!/bin/sh\necho "$@" > ${told}.new\nmv ${told}.new ${told}\n`, {
      mode: 0o755,
    });
    Object.assign(process.env, {
      PATH: `${cluster.directory}:${PATH}`,
      NOTIFY_SOCKET: join(cluster.directory, 'socket'),
    });
    cluster.node(0).launch();
    const text = await waitUntil('systemd is told', () => readFile(told, 'utf8'));
    expect(text).toBe('--ready\n');
  } finally {
    Object.assign(process.env, { PATH });
    delete process.env['NOTIFY_SOCKET'];
    await cluster.destroy();
  }
});

describe('a running server', () => {
  let cluster: KiwiCluster;
  let node: KiwiProcess;
  let configFile: string;
  beforeEach(async () => {
    cluster = await KiwiCluster.prepared(1);
    configFile = join(cluster.directory, 'cluster.conf');
    await writeFile(configFile, '[log]\nlevel = "info"\n');
    node = cluster.node(0);
    node.launch([`--config=${configFile}`]);
    await node.ready();
  });
  afterEach(() => cluster.destroy());

  it('continues when its log output is closed', async () => {
    const { pid } = node;
    node.closeOutput();
    expect(await ask(node, 'CONFIG', 'SET', 'requirepass', 'right')).toBe('OK');
    // Each attempt writes a log line to the closed pipe.
    for (let i = 0; i < 3; i++) {
      expect(await ask(node, 'AUTH', 'wrong')).toMatchObject({
        line: expect.stringMatching(/^WRONGPASS/),
      });
    }
    expect(node.pid).toBe(pid);
    expect(await node.stop()).toBe(0);
  });

  it('reloads its log settings from the configuration on SIGHUP', async () => {
    await writeFile(configFile, '[log]\nformat = "json"\n');
    node.signal('SIGHUP');
    await waitUntil('it logs JSON', () => node.output.includes('"event":"log_settings_reloaded"'));
    await writeFile(configFile, '[log]\nformat = "xml"\n');
    node.signal('SIGHUP');
    await waitUntil('it says what is wrong', () => /log_settings_kept.*xml/.test(node.output));
    expect(await ask(node, 'SET', 'a', '1')).toBe('OK');
  });

  it('completes its stop even if signals are repeated', async () => {
    expect(await ask(node, 'SET', 'a', '1')).toBe('OK');
    for (const signal of ['SIGINT', 'SIGINT', 'SIGTERM', 'SIGHUP', 'SIGPIPE'] as const) {
      node.signal(signal);
    }
    expect(await node.exited()).toBe(0);
    expect(node.output).toContain('node_stopped');
  });
});
