import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ask, freePorts, startChild, waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { pathOf } from './programs.ts';

const manual = new URL('../../../../docs/using/clients.md', import.meta.url);

interface Balanced {
  readonly cluster: KiwiCluster;
  /** It ends HAProxy. */
  readonly signal: AbortSignal;
}

/** Starts HAProxy for three nodes, with the configuration of the manual. Returns its port. */
export async function startLoadBalancer({ cluster, signal }: Balanced): Promise<number> {
  const [port = 0] = await freePorts(1);
  const [shown = ''] = /^defaults\n[^`]+/m.exec(await readFile(manual, 'utf8')) ?? [];
  const ports = [port, ...cluster.nodes.map((node) => node.port)];
  const file = join(cluster.directory, 'haproxy.cfg');
  const local = shown.replaceAll(/\S+:\d+/g, () => `127.0.0.1:${ports.shift()}`);
  await writeFile(file, `${local}  option log-health-checks\n`);
  const child = startChild(pathOf('haproxy'), ['-db', '-n', '200', '-f', file], {});
  signal.addEventListener('abort', () => child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text: Buffer) => (output += text.toString()));
  // Until a server has passed a check, HAProxy drops it at the first failure, whatever `fall` says.
  await waitUntil(
    () => `HAProxy has checked all nodes\n${output}`,
    () => new Set(output.match(/server \S+ succeeded/g)).size === cluster.nodes.length,
  );
  await waitUntil(
    () => `HAProxy serves\n${output}`,
    async () => (await ask({ port }, 'PING')) === 'PONG',
  );
  return port;
}
