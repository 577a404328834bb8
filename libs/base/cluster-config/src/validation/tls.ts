import type { TlsConfiguration } from '../configuration.ts';
import type { Fault } from '../sources/findings.ts';
import type { MergedSettings } from './merged-settings.ts';

const clients = 'tls.clients';
const asked = 'tls.client_certificates';
const members = 'tls.members';
const plainGrpc = 'tls.plain_grpc';
const certificate = 'tls.certificate';
const versions = ['TLSv1.2', 'TLSv1.3'] as const;

/** Checks that every demand on TLS can be met, and sets what follows from one. */
export function checkTls(merged: MergedSettings, isForClient: boolean): void {
  if (merged.string(certificate) === '') return checkWithoutCertificate(merged);
  checkPair(merged, certificate, 'tls.key');
  checkPair(merged, 'tls.outgoing_certificate', 'tls.outgoing_key');
  checkProtocols(merged);
  // Otherwise every certificate of a public authority would do.
  const hasAuthority = merged.string('tls.ca') + merged.string('tls.ca_dir') !== '';
  if (!hasAuthority && merged.string(asked) !== 'off') {
    merged.refuse('tls.ca', `a file if ${merged.quote(asked)}`);
  }
  // Who names both ports wants a plain one.
  const hasPlainPort = merged.integer('tls.port') !== 0 && merged.string(clients) !== 'required';
  const isCluster = merged.boolean('cluster.enabled');
  // The file that a client reads may lack the members, which its node gets by flags.
  if (isCluster || isForClient) merged.imply(members, true, certificate);
  if (merged.string(asked) === 'required' && !hasPlainPort) refusePlainConnections(merged);
  if (!hasPlainPort) merged.imply(clients, 'required', certificate);
  if (merged.boolean(members)) merged.imply(plainGrpc, false, members);
  else if (!isCluster && merged.string(clients) === 'required')
    merged.imply(plainGrpc, false, clients);
  else if (isCluster && !merged.boolean(plainGrpc) && merged.sound(members))
    merged.refuse(plainGrpc, `true if ${merged.quote(members)}`);
}

/** What the certificate alone has decided, for an operator whose clients connect without TLS. */
export function plainClientsNotice(merged: MergedSettings): Fault | null {
  if (merged.origin(clients).cause !== certificate) return null;
  const text = 'clients without TLS are refused; tls.clients = "allowed" serves them too';
  return { where: merged.origin(certificate).label, path: certificate, text };
}

function checkWithoutCertificate(merged: MergedSettings): void {
  const files = ['tls.key', 'tls.ca', 'tls.ca_dir', 'tls.outgoing_certificate', 'tls.outgoing_key'];
  const [first] = [
    ...files.filter((path) => merged.string(path) !== ''),
    ...(merged.integer('tls.port') === 0 ? [] : ['tls.port']),
    ...[clients, asked].filter((path) => merged.string(path) === 'required'),
    ...(merged.boolean(members) ? [members] : []),
    ...(merged.boolean(plainGrpc) ? [] : [plainGrpc]),
  ];
  if (first !== undefined) merged.refuse(certificate, `a file if ${merged.quote(first)}`);
  checkProtocols(merged);
}

function checkPair(merged: MergedSettings, chain: string, key: string): void {
  const [given, missing] = merged.string(key) === '' ? [chain, key] : [key, chain];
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
  if (hasMembers) merged.imply(members, true, asked);
  merged.imply(plainGrpc, false, asked);
  if (merged.boolean(plainGrpc)) merged.refuse(plainGrpc, `false ${reason}`);
  if (hasMembers && !merged.boolean(members)) {
    merged.refuse(members, `true ${reason}, because members and shards need a certificate, too`);
  }
}
