import type { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import type { SecureContext } from 'node:tls';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import type { CertificateFault } from '@kiwi/observability';
import { chainOf, endOf, startOf } from './certificate-chain.ts';
import type { TlsOptions } from './tls-options.ts';
import { trialHandshake } from './trial-handshake.ts';

/** The extended key usages (RFC 5280, section 4.2.1.12). */
const forServers = '1.3.6.1.5.5.7.3.1';
const forClients = '1.3.6.1.5.5.7.3.2';

/** The codes of OpenSSL and Node.js. */
const faultsByCode: readonly (readonly [RegExp, CertificateFault])[] = [
  [/HAS_EXPIRED/, 'expired'],
  [/NOT_YET_VALID/, 'not_yet_valid'],
  [/ALTNAME/, 'wrong_name'],
  [/PURPOSE|USAGE/, 'wrong_usage'],
  [/ISSUER|SELF_SIGNED|LEAF_SIGNATURE|CERT_SIGNATURE|UNTRUSTED/, 'unknown_authority'],
];

export class WrongUsage extends Error {}

/** Why a peer refuses the node. */
export interface Refusal {
  readonly reason: CertificateFault;
  readonly detail: string;
}

/** Options whose parts fit together, and what a peer makes of them. */
export interface CheckedOptions extends TlsOptions {
  readonly outgoingContext: SecureContext;
  /** When the first certificate, intermediate or authority expires, and whose file needs it. */
  readonly expiry: { readonly atMs: number; readonly file: string };
  readonly refusal: Refusal | null;
  /** Whether the configured authorities have signed this certificate, or one that it replaces. */
  readonly isAuthorityKnown: boolean;
}

export interface Expectations {
  readonly tls: TlsConfiguration;
  /** The host by which other members connect, or null. */
  readonly host: string | null;
  readonly nowMs: number;
  readonly isAuthorityKnown: boolean;
}

/** @throws if the node cannot use the options at all */
export async function checkOptions(
  { incoming, outgoing }: TlsOptions,
  { tls, host, nowMs, isAuthorityKnown }: Expectations,
): Promise<CheckedOptions> {
  // They throw if the key or the ciphers do not fit.
  createSecureContext(incoming);
  const outgoingContext = createSecureContext(outgoing);
  const served = chainOf(incoming, nowMs);
  const shown = outgoing === incoming ? served : chainOf(outgoing, nowMs);
  if (tls.members && tls.clientCertificates === 'required' && !allows(shown[0], forClients)) {
    throw new WrongUsage(
      'it is for servers only, so other members would refuse it; set tls.outgoing_certificate',
    );
  }
  const trial = {
    host: tls.members ? host : null,
    isMutual: tls.members && tls.clientCertificates !== 'off',
  };
  const ofTrial = refusalOfCode(await trialHandshake({ incoming, outgoing }, trial), trial.host);
  // Clients may trust an authority that the node has never heard of.
  const isExcused = ofTrial?.reason === 'unknown_authority' && !tls.members && !isAuthorityKnown;
  const all = [...served, ...shown];
  const atMs = Math.min(...all.map(endOf));
  const file = served.map(endOf).includes(atMs) ? tls.certificate : tls.outgoingCertificate;
  return {
    incoming,
    outgoing,
    outgoingContext,
    expiry: { atMs, file },
    refusal:
      refusalOfDates(all, nowMs) ?? refusalOfUsage(served[0]) ?? (isExcused ? null : ofTrial),
    isAuthorityKnown: isAuthorityKnown || (ofTrial === null && incoming.ca !== undefined),
  };
}

function refusalOfDates(certificates: readonly X509Certificate[], nowMs: number): Refusal | null {
  for (const one of certificates) {
    const detail = `${nameOf(one)} is valid from ${one.validFrom} to ${one.validTo}`;
    if (endOf(one) <= nowMs) return { reason: 'expired', detail };
    if (startOf(one) > nowMs) return { reason: 'not_yet_valid', detail };
  }
  return null;
}

function refusalOfUsage(own: X509Certificate): Refusal | null {
  if (allows(own, forServers)) return null;
  return { reason: 'wrong_usage', detail: `${nameOf(own)} is not for servers` };
}

function refusalOfCode(code: string | null, host: string | null): Refusal | null {
  if (code === null) return null;
  const reason = faultsByCode.find(([codes]) => codes.test(code))?.[1] ?? 'unusable';
  return { reason, detail: `a handshake with ${host ?? 'this node'} fails with ${code}` };
}

/** A certificate with alternative names needs no subject. */
function nameOf({ subject, subjectAltName }: X509Certificate): string {
  return JSON.stringify(subject || subjectAltName);
}

/** A certificate that names no usage allows all. */
function allows(certificate: X509Certificate, usage: string): boolean {
  const usages: readonly string[] | undefined = certificate.keyUsage;
  return usages?.includes(usage) ?? true;
}
