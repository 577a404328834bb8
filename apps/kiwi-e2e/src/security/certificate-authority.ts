import { execFileSync } from 'node:child_process';
import { chmodSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Files in PEM format. */
export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
}

// The `openssl` of macOS names the curve only on request, and TLS libraries require the name.
const curve = ['-pkeyopt', 'ec_paramgen_curve:P-256', '-pkeyopt', 'ec_param_enc:named_curve'];
const newKey = ['-newkey', 'ec', ...curve, '-nodes'];

/** An authority for one test, made by the program `openssl`. */
export class CertificateAuthority {
  readonly certificate: string;
  readonly #directory: string;
  readonly #days: readonly string[];

  constructor(directory: string, validDays = 2) {
    this.#directory = directory;
    this.#days = ['-days', String(validDays)];
    this.certificate = join(directory, 'ca.crt');
    const own = ['-keyout', 'ca.key', '-out', 'ca.crt', '-subj', '/CN=Kiwi tests', ...this.#days];
    this.#openssl('req', '-x509', ...newKey, ...own);
    writeFileSync(join(directory, 'names'), 'subjectAltName=DNS:localhost,IP:127.0.0.1\n');
  }

  /** Signs a certificate for this machine. Replaces an earlier one of the same name. */
  issue(name: string): CertificateFiles {
    const [request, key, certificate] = ['csr', 'key', 'crt'].map((end) => `${name}.${end}`);
    this.#openssl('req', ...newKey, '-keyout', 'new.key', '-out', `${request}`, '-subj', '/CN=a');
    const signer = ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-CAcreateserial', ...this.#days];
    const wanted = ['-in', `${request}`, '-out', 'new.crt', '-extfile', 'names'];
    this.#openssl('x509', '-req', ...wanted, ...signer);
    const files = { certificate: this.#path(`${certificate}`), key: this.#path(`${key}`) };
    chmodSync(this.#path('new.key'), 0o600);
    renameSync(this.#path('new.key'), files.key);
    renameSync(this.#path('new.crt'), files.certificate);
    return files;
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  #openssl(...args: string[]): void {
    execFileSync('openssl', args, { cwd: this.#directory, stdio: 'pipe' });
  }
}
