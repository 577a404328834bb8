import { copyFile, mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { KiwiCluster, runKiwi, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { CertificateAuthority } from '../security/certificate-authority.ts';

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

needs(it, 'openssl')(
  'the doctor finds the faults of a real cluster, by the configuration of a node',
  async () => {
    cluster = await KiwiCluster.prepared(2);
    const { directory, nodes } = cluster;
    const authority = new CertificateAuthority(directory);
    const { certificate, key } = authority.issue('node');
    // A backup cannot be kept below a file.
    const target = join(certificate, 'backup');
    const members = nodes.map(({ port }, i) => `"${i + 1}:127.0.0.1:${port}"`).join(', ');
    const config = join(directory, 'kiwi.toml');
    await writeFile(
      config,
      `[server]
requirepass = "a password"
[cluster]
enabled = true
node_id = 1
members = [${members}]
secret = "the-secret-of-the-tests"
[tls]
certificate = "${certificate}"
key = "${key}"
ca = "${authority.certificate}"
[backup]
target = "${target}"
interval_ms = 100
`,
    );
    for (const node of nodes) node.launch([`--config=${config}`]);
    await Promise.all(nodes.map((node) => node.ready()));

    const codes = async (): Promise<readonly string[]> => {
      const { code, output } = await runKiwi('doctor', '--json', '--config', config);
      expect(code).toBe(1);
      return (JSON.parse(output) as { code: string }[]).map((finding) => finding.code);
    };
    const expected = ['even_voters', 'backup_fails', 'certificate_expires', 'certificate_expires'];
    await waitUntil(
      'the doctor finds the faults',
      async () => String(await codes()) === String(expected),
    );

    const foreign = new CertificateAuthority(await mkdtemp(join(directory, 'ca-'))).issue('node');
    await Promise.all([copyFile(foreign.certificate, certificate), copyFile(foreign.key, key)]);
    const isKept = async () => (await codes()).includes('certificate_kept');
    await waitUntil('the doctor finds a new certificate that would not work', isKept);

    // The other member answers for the one that is down.
    await cluster.node(0).kill();
    await waitUntil('the doctor misses a member', async () => {
      const [first, ...others] = await codes();
      return first === 'no_majority' && others.includes('member_silent');
    });
    await cluster.node(1).kill();
    expect((await runKiwi('status', '--config', config)).code).toBe(2);
  },
);
