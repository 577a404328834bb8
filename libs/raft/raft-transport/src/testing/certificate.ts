import { execFileSync } from 'node:child_process';

/** A key, followed by its self-signed certificate. */
export function certificateFor(name: string): Buffer {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', '-'];
  const subject = ['-subj', '/CN=member', '-addext', `subjectAltName=${name}`];
  return execFileSync('openssl', ['req', '-x509', ...key, ...subject], { stdio: 'pipe' });
}
