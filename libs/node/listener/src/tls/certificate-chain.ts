import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import type { Certificate } from './tls-options.ts';

export type Chain = readonly [own: X509Certificate, ...issuers: X509Certificate[]];

const pem = /-----BEGIN (?:TRUSTED )?CERTIFICATE-----[^-]+-----END [A-Z ]+-----/g;

export const startOf = ({ validFrom }: X509Certificate): number => Date.parse(validFrom);
export const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

/**
 * A certificate with its intermediates and its authority, as far as the node has them. Like a
 * peer, it prefers an authority to an intermediate, and a renewed issuer to one that ends.
 */
export function chainOf({ cert, ca }: Certificate, nowMs: number): Chain {
  const rank = (one: X509Certificate) => (startOf(one) > nowMs ? 0 : endOf(one));
  const candidates = [ca ?? rootCertificates, cert].flatMap((files) =>
    certificatesIn(String(files)).sort((a, b) => rank(b) - rank(a)),
  );
  const from = (own: X509Certificate, others: readonly X509Certificate[]): Chain => {
    const issuer = isIssuer(own, own) ? undefined : others.find((one) => isIssuer(one, own));
    if (issuer === undefined) return [own];
    const rest = others.filter((one) => one !== issuer);
    return [own, ...from(issuer, rest)];
  };
  return from(new X509Certificate(cert), candidates);
}

function isIssuer(issuer: X509Certificate, issued: X509Certificate): boolean {
  return issued.checkIssued(issuer) && issued.verify(issuer.publicKey);
}

/** Node.js starts with a damaged entry among its authorities, so that is no error here. */
function certificatesIn(text: string): X509Certificate[] {
  return (text.match(pem) ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}
