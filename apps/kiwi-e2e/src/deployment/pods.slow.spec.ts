import { mkdirSync, rmSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { serverProgram } from '@kiwi/test-cluster';
import { needs, needsThat } from '@kiwi/test-needs';
import { CertificateAuthority } from '../security/certificate-authority.ts';
import { LocalPods } from './local-pods.ts';
import { renderChart, statefulSetOf } from './manifest.ts';

const withPods =
  process.platform === 'linux'
    ? needs(describe, 'helm', 'gcc')
    : needsThat(describe, false, 'LD_PRELOAD');

withPods('The pods of the Helm chart', () => {
  let pods: LocalPods;
  beforeEach(async () => {
    pods = new LocalPods();
    await pods.prepare({ kiwi: 3 });
    pods.writeSecret('kiwi', { password: 'a-password', secret: 'a-secret-for-the-members' });
  });
  afterEach(() => pods.close());

  /** Runs the command of the second pod, but lets Kiwi print its configuration. */
  function configurationWith(values: object): Promise<string> {
    const { spec } = statefulSetOf(renderChart(values)).spec.template;
    pods.addImage(spec.containers[0].image, serverProgram);
    const pod = { metadata: { name: 'kiwi-1', labels: { zone: 'west' } }, spec };
    return pods.run(pod, (word) => word.replace('kiwi serve', 'kiwi serve --print-config'));
  }

  it('have the id of their data, or else that of their ordinal', async () => {
    expect(await configurationWith({})).toMatch(/^node_id = 2 /m);
    mkdirSync(join(pods.folder('data'), 'node-77'));
    const configuration = await configurationWith({});
    expect(configuration).toMatch(/^node_id = 77 /m);
    expect(configuration).toContain('announce_host = "kiwi-1.kiwi-members"');
  });

  it('do not begin without the label of their zone, but go on if they have data', async () => {
    rmSync(pods.folder('data'), { recursive: true });
    const values = { zoneLabel: 'missing' };
    await expect(configurationWith(values)).rejects.toThrow('lacks the label missing');
    mkdirSync(join(pods.folder('data'), 'node-77'));
    expect(await configurationWith(values)).toMatch(/^node_id = 77 /m);
  });

  it('get their settings from the values', async () => {
    pods.writeSecret('logins', { a: 'a-password' });
    const configuration = await configurationWith({
      auth: { existingSecret: 'logins', passwordKey: 'a', clusterSecretKey: 'b' },
      backup: { existingClaim: 'shared', keepDays: 0, keySecret: 'keys' },
      settings: {
        maxclients: 1_000_000,
        masteruser: 'a$$b',
        'server-grpc-reflection': false,
        'kiwi-cluster-discovery': false,
        'pinned-databases': [1, 2],
        'cluster-finalize-upgrades': 'manual',
      },
      hostNames: ['console.example'],
      zoneLabel: 'zone',
    });
    for (const text of [
      `target = "${pods.folder('shared')}"`,
      `key_file = "${pods.folder('keys')}/keys"`,
      `secret_file = "${pods.folder('logins')}/secret"`,
      'keep_days = 0',
      'maxclients = 1000000',
      'masteruser = "a$$b"',
      'grpc_reflection = false',
      'cluster_discovery = false',
      'pinned_databases = ["1", "2"]',
      'finalize_upgrades = "manual"',
      'zone = "west"',
      '"kiwi.shop.svc.cluster.local", "console.example"',
    ]) {
      expect(configuration).toContain(text);
    }
  });

  needs(it, 'openssl')('get their certificate from a Secret', async () => {
    const folder = pods.folder('certificate');
    const authority = new CertificateAuthority(folder);
    const { certificate, key } = authority.issue('node');
    const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
    for (const [name, path] of Object.entries(files))
      pods.writeSecret('certificate', { [name]: readFileSync(path) });
    for (const [clients, expected] of [
      [undefined, 'required'],
      [false, 'off'],
    ]) {
      const configuration = await configurationWith({
        tls: { existingSecret: 'certificate', clients },
      });
      for (const text of [
        `certificate = "${folder}/tls.crt"`,
        `clients = "${expected}"`,
        'members = true',
      ])
        expect(configuration).toContain(text);
    }
  });
});
