import type { TlsConfiguration } from '../configuration.ts';
import type { MergedSettings } from './merged-settings.ts';

const clients = 'tls.clients';
const asked = 'tls.client_certificates';
const members = 'tls.members';
const versions = ['TLSv1.2', 'TLSv1.3'] as const;

/** Checks that every demand on TLS can be met, and sets what follows from one. */
export function checkTls(merged: MergedSettings): void {
  if (merged.string('tls.certificate') === '') return checkWithoutCertificate(merged);
  checkPair(merged, 'tls.certificate', 'tls.key');
  checkPair(merged, 'tls.outgoing_certificate', 'tls.outgoing_key');
  checkProtocols(merged);
  // Otherwise every certificate of a public authority would do.
  const hasAuthority = merged.string('tls.ca') + merged.string('tls.ca_dir') !== '';
  if (!hasAuthority && merged.string(asked) !== 'off') {
    merged.refuse('tls.ca', `a file if ${merged.quote(asked)}`);
  }
  // Who names both ports wants a plain one.
  const hasPlainPort = merged.integer('tls.port') !== 0 && merged.string(clients) !== 'required';
  if (merged.string(asked) === 'required' && !hasPlainPort) refusePlainConnections(merged);
}

function checkWithoutCertificate(merged: MergedSettings): void {
  const files = ['tls.key', 'tls.ca', 'tls.ca_dir', 'tls.outgoing_certificate', 'tls.outgoing_key'];
  const [first] = [
    ...files.filter((path) => merged.string(path) !== ''),
    ...(merged.integer('tls.port') === 0 ? [] : ['tls.port']),
    ...[clients, asked].filter((path) => merged.string(path) === 'required'),
    ...(merged.boolean(members) ? [members] : []),
  ];
  if (first !== undefined) merged.refuse('tls.certificate', `a file if ${merged.quote(first)}`);
  checkProtocols(merged);
}

function checkPair(merged: MergedSettings, certificate: string, key: string): void {
  const [given, missing] = merged.string(key) === '' ? [certificate, key] : [key, certificate];
  if (merged.string(given) === '' || merged.string(missing) !== '') return;
  merged.refuse(missing, `a file if ${merged.quote(given)}`);
}

/** A list may also allow older versions, as lists for Redis do. */
function checkProtocols(merged: MergedSettings): void {
  const areKnown = merged.list('tls.protocols').every((name) => /^TLSv1(\.[123])?$/i.test(name));
  if (areKnown && protocolsOf(merged).length > 0) return;
  merged.refuse('tls.protocols', '"TLSv1.2", "TLSv1.3", or both');
}

/** An empty list means the default, as in Redis. */
export function protocolsOf(merged: MergedSettings): TlsConfiguration['protocols'] {
  const names = merged.list('tls.protocols').map((name) => name.toLowerCase());
  return versions.filter((one) => names.length === 0 || names.includes(one.toLowerCase()));
}

/** A plain connection has no certificate, whether it comes from a client or from a member. */
function refusePlainConnections(merged: MergedSettings): void {
  const reason = `if ${merged.quote(asked)}`;
  merged.imply(clients, 'required', asked);
  if (merged.string(clients) === 'allowed') {
    merged.refuse(clients, `"required" ${reason}; or "off", so that only members need one`);
  }
  const hasMembers = merged.boolean('cluster.enabled') || merged.integer('cluster.shards') > 1;
  if (hasMembers && !merged.boolean(members)) {
    merged.refuse(members, `true ${reason}, because members and shards need a certificate, too`);
  }
}
