import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A key, followed by its self-signed certificate. */
export function certificateFor(name: string): Buffer {
  // The `openssl` of macOS writes keys with explicit curve parameters, which TLS libraries refuse.
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  using folder = mkdtempDisposableSync(join(tmpdir(), 'kiwi-certificate-'));
  const cwd = folder.path;
  writeFileSync(join(cwd, 'key'), key);
  const subject = ['-subj', '/CN=member', '-addext', `subjectAltName=${name}`];
  const args = ['req', '-new', '-x509', '-key', 'key', ...subject];
  return Buffer.from(`${key}${execFileSync('openssl', args, { cwd, stdio: 'pipe' })}`);
}
