import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { runProgram } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { parse } from 'yaml';
import { readDeployFile } from './deploy-files.ts';
import { chart, parseManifest, renderChart, statefulSetOf } from './manifest.ts';
import type { Manifest } from './manifest.ts';

const example = parse(
  /```yaml\n([^]*?)```/.exec(readDeployFile('../docs/operating/deployment.md'))?.[1] ?? '',
);

/** The resources by name, without the fields that an upgrade may change. */
function immutableFields(manifest: Manifest): Record<string, unknown> {
  const mutable = { replicas: null, template: null, ports: null };
  return Object.fromEntries(
    manifest.map(({ kind, metadata, spec }) => [
      `${kind}/${metadata.name}`,
      { ...spec, ...mutable },
    ]),
  );
}

needs(describe, 'helm')('The Helm chart', () => {
  it.each([
    ['its defaults', {}],
    ['the values of the manual', example],
  ])('passes helm lint with %s', async (_, values) => {
    const args = ['lint', '--strict', chart, `--set-json=${JSON.stringify(values)}`];
    expect(await runProgram('helm', args)).toEqual({
      code: 0,
      output: expect.stringContaining(' 0 chart(s) failed'),
    });
  });

  it('renders kiwi.yaml, which "npm run manifest" updates', () => {
    expect(parseManifest(readDeployFile('kubernetes/kiwi.yaml'))).toEqual(renderChart());
  });

  it('keeps the names and immutable fields of the manifest of 1.1', () => {
    const old = parseManifest(readFileSync(new URL('kiwi-1.1.yaml', import.meta.url), 'utf8'));
    for (const values of [
      {},
      { ...example, nodes: 5, storage: {}, serviceMonitor: {}, backup: {} },
    ]) {
      expect(immutableFields(renderChart(values))).toEqual(immutableFields(old));
    }
  });

  it('scales without a restart', () => {
    const { spec } = statefulSetOf(renderChart());
    expect(statefulSetOf(renderChart({ nodes: 5 })).spec).toEqual({ ...spec, replicas: 5 });
  });

  it('shares no name or selector between two releases', () => {
    const manifest = renderChart({ serviceMonitor: { enabled: true } }, 'jobs');
    expect(new Set(manifest.map(({ metadata }) => metadata.name))).toEqual(
      new Set(['jobs', 'jobs-members']),
    );
    expect(JSON.stringify(manifest)).not.toMatch(/kiwi-|io\/name":"kiwi/);
  });

  it('lets Prometheus scrape each shard once, with TLS', () => {
    const manifest = renderChart({ ...example, shards: 2 });
    const [clients, members] = manifest.filter(({ kind }) => kind === 'Service');
    const names = ['kiwi', 'kiwi-1'];
    const tlsConfig = { serverName: 'kiwi', ca: { secret: { name: 'kiwi-tls', key: 'ca.crt' } } };
    expect(manifest.find(({ kind }) => kind === 'ServiceMonitor')?.spec).toMatchObject({
      selector: { matchLabels: members?.metadata.labels },
      endpoints: names.map((port) => ({ port, scheme: 'https', tlsConfig })),
    });
    expect(clients?.metadata.labels).not.toEqual(members?.metadata.labels);
    expect(members?.spec['ports']).toMatchObject(names.map((name) => ({ name, targetPort: name })));
    expect(statefulSetOf(manifest).spec.template.spec.containers[0].ports).toEqual(
      names.map((name, shard) => ({ name, containerPort: 7379 + shard })),
    );
    expect(JSON.stringify(manifest)).not.toContain('prometheus.io/scrape');
  });

  it('verifies the backup on a schedule, with the keys of the nodes and without write access', () => {
    const backup = { existingClaim: 'shared', keySecret: 'keys', verifySchedule: '0 3 * * *' };
    const job = renderChart({ backup }).find(({ kind }) => kind === 'CronJob');
    const container = {
      command: ['kiwi', 'verify', '--data-dir=/data'],
      env: expect.arrayContaining([
        { name: 'KIWI_BACKUP_TARGET', value: '/backup' },
        { name: 'KIWI_BACKUP_KEY_FILE', value: '/keys/keys' },
      ]),
      volumeMounts: expect.arrayContaining([
        { name: 'backup', mountPath: '/backup', readOnly: true },
      ]),
    };
    expect(job?.spec).toMatchObject({
      schedule: '0 3 * * *',
      jobTemplate: { spec: { template: { spec: { containers: [container] } } } },
    });
  });

  it('passes resources, storage and scheduling on', () => {
    const pod = {
      serviceAccountName: 'backup',
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ key: 'database' }],
    };
    const { spec } = statefulSetOf(
      renderChart({ ...example, ...pod, antiAffinityTopologyKey: '' }),
    );
    expect(spec).toMatchObject({
      template: { spec: { ...pod, containers: [{ resources: example.resources }] } },
      volumeClaimTemplates: [
        { spec: { storageClassName: 'ssd', resources: { requests: { storage: '100Gi' } } } },
      ],
    });
    expect(spec.template.spec).not.toHaveProperty('affinity');
  });

  it('has names of its own as a dependency, unless it was installed with those of the release', () => {
    const parent = mkdtempSync(join(tmpdir(), 'kiwi-parent-'));
    writeFileSync(join(parent, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
    cpSync(chart, join(parent, 'charts/kiwi'), { recursive: true });
    const render = (kiwi: object) => renderChart({ kiwi }, 'shop', parent);
    expect(render({ enabled: true })).toEqual(renderChart({}, 'shop-kiwi'));
    expect(render({ fullnameOverride: 'shop' })).toEqual(renderChart({}, 'shop'));
    rmSync(parent, { recursive: true });
  });

  it('listens on IPv4 and IPv6, unless the values name an address', () => {
    const bindings = (values: object) =>
      statefulSetOf(renderChart(values))
        .spec.template.spec.containers[0].env.filter(({ name }) => name.includes('BIND'))
        .map(({ value }) => value);
    expect(bindings({})).toEqual(['0.0.0.0', '-::']);
    expect(bindings({ settings: { binding: '::' } })).toEqual(['::']);
    for (const name of ['KIWI_BINDING', 'KIWI_SERVER_BINDING', 'KIWI_BIND'])
      expect(bindings({ extraEnv: [{ name, value: '::' }] })).toEqual(['::']);
  });

  it('gives a restore weeks before the startup probe stops it', () => {
    const hoursWith = (values: object) => {
      const [{ startupProbe }] = statefulSetOf(renderChart(values)).spec.template.spec.containers;
      return (startupProbe.failureThreshold * startupProbe.periodSeconds) / 3_600;
    };
    expect([hoursWith({}), hoursWith({ restore: { from: 's3://bucket' } })]).toEqual([1, 720]);
  });

  it('refuses a release name that cannot name a Service', () => {
    expect(() => renderChart({}, 'my.kiwi')).toThrow('The release name');
  });

  it.each([
    [{ nodes: 2 }, 'nodes'],
    [{ replicas: 5 }, 'replicas'],
    [{ bootstrap: false }, 'bootstrap'],
    [{ storage: { size: '20GB' } }, 'size'],
    [{ tls: { enabled: true } }, 'enabled'],
    [{ backup: { existingClaim: 'a', s3: { url: 's3://b' } } }, 'only one of'],
    [{ backup: { s3: { existingSecret: 'a' } } }, 'need backup.s3.url'],
    [{ backup: { verifySchedule: '@daily' } }, 'backup.verifySchedule needs'],
    [{ settings: { 'cluster-shards': 2 } }, 'settings.cluster-shards'],
  ])('refuses %j', (values, text) => {
    expect(() => renderChart(values)).toThrow(text);
  });
});
