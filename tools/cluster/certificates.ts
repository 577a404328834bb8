import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

// The `openssl` of macOS names the curve only on request, and TLS libraries require the name.
const curve = ['-pkeyopt', 'ec_paramgen_curve:P-256', '-pkeyopt', 'ec_param_enc:named_curve'];
const newKey = ['-newkey', 'ec', ...curve, '-nodes'];

/**
 * Creates an authority and a certificate for this machine, both for a few days. Returns the paths
 * of the files.
 */
export function createCertificates(directory: string) {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const openssl = (...args: string[]) => {
    const { error, status, stderr } = spawnSync('openssl', args, { cwd: directory });
    if (error !== undefined) throw new Error('--tls needs the program openssl.');
    if (status !== 0) throw new Error(`openssl failed: ${stderr}`);
  };
  const authority = ['-keyout', 'ca.key', '-out', 'ca.crt', '-subj', '/CN=Kiwi on this machine'];
  openssl('req', '-x509', ...newKey, ...authority, '-days', '30');
  openssl('req', ...newKey, '-keyout', 'node.key', '-out', 'node.csr', '-subj', '/CN=kiwi');
  writeFileSync(join(directory, 'names'), 'subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1\n');
  const signer = ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-CAcreateserial', '-days', '30'];
  openssl('x509', '-req', '-in', 'node.csr', '-out', 'node.crt', '-extfile', 'names', ...signer);
  const path = (name: string) => join(directory, name);
  return { ca: path('ca.crt'), certificate: path('node.crt'), key: path('node.key') };
}

/** The flags that make a node use the files, for clients and other members. */
export function tlsFlags({ ca, certificate, key }: ReturnType<typeof createCertificates>) {
  return [
    `--tls-ca=${ca}`,
    `--tls-certificate=${certificate}`,
    `--tls-key=${key}`,
    '--tls-clients=allowed',
  ];
}
