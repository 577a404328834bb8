import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import { realDisk } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import { needs } from '@kiwi/test-needs';
import { Certificates } from './certificates.ts';

const world = { clock: realClock, disk: realDisk };

needs(describe, 'openssl')('Certificates', () => {
  let directory: string;
  let configuration: TlsConfiguration;
  const path = (name: string): string => join(directory, name);

  function create(name: string, ...more: string[]): void {
    // The `openssl` of macOS names the curve only on request, and TLS libraries require the name.
    const curve = ['-pkeyopt', 'ec_paramgen_curve:P-256', '-pkeyopt', 'ec_param_enc:named_curve'];
    const key = ['-newkey', 'ec', ...curve, '-nodes'];
    const files = ['-keyout', path(`${name}.key`), '-out', path(`${name}.crt`)];
    const args = ['req', '-x509', ...key, ...files, '-subj', `/CN=${name}`, '-days', '1'];
    execFileSync('openssl', [...args, ...more], { stdio: 'ignore' });
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-certificates-'));
    create('node');
    const argv = [`--tls-certificate=${path('node.crt')}`, `--tls-key=${path('node.key')}`];
    configuration = parseConfig({ env: {}, argv }).tls;
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it('say when they expire', async () => {
    const certificates = await Certificates.open(configuration, silentLogger, world);
    certificates.stop();
    const remainingHours = (certificates.expiresAtMs - Date.now()) / 3_600_000;
    expect(remainingHours).toBeGreaterThan(23);
    expect(remainingHours).toBeLessThanOrEqual(24);
  });

  it('change only when the new certificate and its key are both there', async () => {
    const certificates = await Certificates.open(configuration, silentLogger, world);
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

  it('that have expired cause one warning with the date', async () => {
    const warn = jest.fn();
    const later = {
      ...world,
      clock: { ...realClock, wallClock: () => Date.now() + 2 * 86_400_000 },
    };
    const certificates = await Certificates.open(configuration, { ...silentLogger, warn }, later);
    certificates.stop();
    await certificates.refresh();
    const expired = new Date(certificates.expiresAtMs).toISOString();
    expect(warn.mock.calls).toEqual([
      [
        'certificate_expired',
        { file: path('node.crt'), expired, detail: expect.stringContaining('CN=node') },
      ],
    ]);
  });

  it('for servers only need another one for connections to members', async () => {
    create('node', '-addext', 'extendedKeyUsage=serverAuth');
    create('client');
    const mutual = { ...configuration, members: true, clientCertificates: 'required' } as const;
    await expect(Certificates.open(mutual, silentLogger, world)).rejects.toThrow(
      'outgoing_certificate',
    );
    const outgoing = { outgoingCertificate: path('client.crt'), outgoingKey: path('client.key') };
    const certificates = await Certificates.open({ ...mutual, ...outgoing }, silentLogger, world);
    certificates.stop();
    expect(certificates.outgoing.cert).toEqual(readFileSync(path('client.crt')));
  });

  it('that cannot be used are an error that names the files', async () => {
    const missing = { ...configuration, key: path('missing.key') };
    const expected = { code: 'KIWI_TLS_INVALID', message: expect.stringContaining('missing.key') };
    await expect(Certificates.open(missing, silentLogger, world)).rejects.toMatchObject(expected);
  });
});
