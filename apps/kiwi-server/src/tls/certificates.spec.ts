import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { needs } from '@kiwi/test-needs';
import { Certificates } from './certificates.ts';

needs(describe, 'openssl')('Certificates', () => {
  let directory: string;
  let configuration: TlsConfiguration;
  const path = (name: string): string => join(directory, name);

  function create(name: string): void {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
    const files = ['-keyout', path(`${name}.key`), '-out', path(`${name}.crt`)];
    const args = ['req', '-x509', ...key, ...files, '-subj', `/CN=${name}`, '-days', '1'];
    execFileSync('openssl', args, { stdio: 'ignore' });
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-certificates-'));
    create('node');
    configuration = {
      certificate: path('node.crt'),
      key: path('node.key'),
      ca: '',
      clients: 'allowed',
      clientCertificates: 'off',
      members: false,
      replication: false,
    };
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('say when they expire', async () => {
    const certificates = await Certificates.open(configuration, silentLogger);
    certificates.stop();
    const remainingHours = (certificates.expiresAtMs - Date.now()) / 3_600_000;
    expect(remainingHours).toBeGreaterThan(23);
    expect(remainingHours).toBeLessThanOrEqual(24);
  });

  it('change only when the new certificate and its key are both there', async () => {
    const certificates = await Certificates.open(configuration, silentLogger);
    certificates.stop();
    const seen: Buffer[] = [];
    certificates.onChanged(({ cert }) => seen.push(cert));
    const before = certificates.current;
    await certificates.refresh();
    create('next');
    copyFileSync(path('next.key'), path('node.key'));
    await certificates.refresh();
    expect(certificates.current).toBe(before);
    copyFileSync(path('next.crt'), path('node.crt'));
    await certificates.refresh();
    expect(certificates.current.cert).not.toEqual(before.cert);
    expect(seen).toEqual([certificates.current.cert]);
  });

  it('that cannot be used are an error that names the files', async () => {
    const missing = { ...configuration, key: path('missing.key') };
    const expected = { code: 'KIWI_TLS_INVALID', message: expect.stringContaining('missing.key') };
    await expect(Certificates.open(missing, silentLogger)).rejects.toMatchObject(expected);
  });
});
