import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, runProgram } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { deployPath, readDeployFile } from './deploy-files.ts';

const alertTests = ['prometheus/alerts.test.yml', 'prometheus/alerts-shards.test.yml'];
const withPromtool = needs(it, 'promtool');

interface Panel {
  readonly targets?: readonly { readonly expr: string }[];
  /** The content of a collapsed row. */
  readonly panels?: readonly Panel[];
}

/** Every PromQL expression of the dashboard, with values in place of its variables. */
function dashboardExpressions(): readonly string[] {
  const { panels } = JSON.parse(readDeployFile('grafana/kiwi.json')) as { panels: Panel[] };
  return panels
    .flatMap((panel) => panel.panels ?? [panel])
    .flatMap(({ targets = [] }) => targets.map(({ expr }) => expr))
    .map((expr) => expr.replaceAll('$__rate_interval', '1m').replace(/\$\w+/g, 'any'));
}

describe('the files for Prometheus and Grafana', () => {
  let node: KiwiCluster;
  let temporary: string;
  beforeAll(async () => {
    node = await KiwiCluster.start(1);
    temporary = await mkdtemp(join(tmpdir(), 'kiwi-monitoring-'));
  });
  afterAll(async () => {
    await node.destroy();
    await rm(temporary, { recursive: true, force: true });
  });

  it('use only metrics that a node has', async () => {
    const response = await fetch(`http://127.0.0.1:${node.node(0).port}/metrics`);
    const exposition = await response.text();
    const known = new Set([...exposition.matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name));
    const used = [...dashboardExpressions(), readDeployFile('prometheus/alerts.yml')]
      .join('\n')
      .matchAll(/\b(?:kiwi|process|nodejs)_[a-z_]+\b/g);
    const names = new Set([...used].map(([name]) => name.replace(/_(bucket|count)$/, '')));
    expect(names.size).toBeGreaterThan(20);
    expect([...names].filter((name) => !known.has(name))).toEqual([]);
  });

  withPromtool('every alert fires in its test, and none on a healthy cluster', async () => {
    const rules = [...readDeployFile('prometheus/alerts.yml').matchAll(/- alert: (\w+)/g)];
    const tests = alertTests.map(readDeployFile).join();
    expect(rules.filter(([, name]) => !tests.includes(`alertname="${name}"`))).toEqual([]);
    const run = await runProgram('promtool', ['test', 'rules', ...alertTests.map(deployPath)]);
    expect(run).toMatchObject({ code: 0 });
  });

  withPromtool('every expression of the dashboard is valid', async () => {
    const rules = dashboardExpressions().map((expr, i) => ({ record: `dashboard:${i}`, expr }));
    const file = join(temporary, 'dashboard.json');
    await writeFile(file, JSON.stringify({ groups: [{ name: 'dashboard', rules }] }));
    expect(await runProgram('promtool', ['check', 'rules', file])).toMatchObject({ code: 0 });
  });
});
