import { join } from 'node:path';
import { DEFAULT_CIPHERS } from 'node:tls';
import type { SecureContextOptions } from 'node:tls';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import type { Disk } from '@kiwi/data-directory';

/** A certificate with its key, the authorities and the allowed algorithms, for `node:tls`. */
export interface Certificate extends SecureContextOptions {
  readonly cert: Buffer;
  readonly key: Buffer;
}

/** The options for both directions. */
export interface TlsOptions {
  /** The node shows this one on the connections that it accepts. */
  readonly incoming: Certificate;
  /** It shows this one when it dials a member, or a Redis that the cluster follows. */
  readonly outgoing: Certificate;
}

/** Reads the files that the settings name. */
export async function readTlsOptions(disk: Disk, tls: TlsConfiguration): Promise<TlsOptions> {
  const shared: SecureContextOptions = {
    ...algorithmsOf(tls),
    ...(tls.ca + tls.caDir !== '' && { ca: await readAuthorities(disk, tls) }),
    ...(tls.dhParameters !== '' && { dhparam: await disk.readFile(tls.dhParameters) }),
  };
  const read = async (certificate: string, key: string, passphrase: string) => ({
    ...shared,
    cert: await disk.readFile(certificate),
    key: await disk.readFile(key),
    passphrase,
  });
  const incoming = await read(tls.certificate, tls.key, tls.keyPassword);
  if (tls.outgoingCertificate === '') return { incoming, outgoing: incoming };
  const outgoing = await read(tls.outgoingCertificate, tls.outgoingKey, tls.outgoingKeyPassword);
  return { incoming, outgoing };
}

/** The versions and ciphers that the settings allow. */
export function algorithmsOf(tls: TlsConfiguration): SecureContextOptions {
  // Node.js takes the ciphers of both versions in one list, and drops a version that has none.
  const usual = DEFAULT_CIPHERS.split(':');
  const suites = tls.cipherSuites || usual.filter((name) => name.startsWith('TLS_')).join(':');
  const ciphers = tls.ciphers || usual.filter((name) => !name.startsWith('TLS_')).join(':');
  return {
    minVersion: tls.protocols[0],
    maxVersion: tls.protocols.at(-1),
    ciphers: `${suites}:${ciphers}`,
    honorCipherOrder: tls.preferServerCiphers,
  };
}

/** The files and directories that the settings name. */
export function pathsOf(tls: TlsConfiguration): string[] {
  const { certificate, key, outgoingCertificate, outgoingKey, ca, caDir, dhParameters } = tls;
  const paths = [certificate, key, outgoingCertificate, outgoingKey, ca, caDir, dhParameters];
  return paths.filter((path) => path !== '');
}

/** Returns a text that changes whenever one of the files does. */
export async function versionOf(disk: Disk, tls: TlsConfiguration): Promise<string> {
  const paths = [...pathsOf(tls), ...(await filesIn(disk, tls.caDir))];
  const found = await Promise.all(paths.map((path) => disk.status(path)));
  return found.map(({ version }) => version).join();
}

async function readAuthorities(disk: Disk, { ca, caDir }: TlsConfiguration): Promise<Buffer[]> {
  const files = [...(ca === '' ? [] : [ca]), ...(await filesIn(disk, caDir))];
  const contents = await Promise.all(files.map((file) => disk.readFile(file)));
  const authorities = contents.filter((content) => content.includes('CERTIFICATE-----'));
  if (authorities.length === 0) throw new Error('there is no authority in PEM format');
  return authorities;
}

/** Lists the files of a directory. It follows links, and skips those that lead nowhere. */
async function filesIn(disk: Disk, directory: string): Promise<string[]> {
  if (directory === '') return [];
  const paths = (await disk.list(directory)).map((name) => join(directory, name));
  const found = await Promise.all(paths.map((path) => disk.status(path).catch(() => null)));
  return paths.filter((_, i) => found[i]?.isFile === true);
}
