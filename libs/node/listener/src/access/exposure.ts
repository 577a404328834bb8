import { isLoopback } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import type { AccessSample } from '@kiwi/observability';
import type { Certificates } from '../tls/certificates.ts';
import { mainBindings } from './protected-mode.ts';
import type { Served } from './protected-mode.ts';

/** Says who can use this node without proving anything, for metrics. */
export function exposureOf(
  { server, tls }: Pick<Configuration, 'server' | 'tls'>,
  { access, settings }: Served,
  certificates: Pick<Certificates, 'expiresAtMs' | 'faults'> | null,
): AccessSample {
  // Then nobody connects without a certificate.
  const isCertified = tls.clients === 'required' && tls.clientCertificates === 'required';
  const isReached = (...bindings: readonly string[]): boolean =>
    !isCertified && !bindings.every(isLoopback);
  const { adminPort, adminBinding } = server;
  const main = mainBindings(server);
  const forAdmin = adminPort === 0 ? [] : adminBinding === '' ? main : [adminBinding];
  const forClients = server.tcp ? main : [];
  return {
    isOpenToClients:
      access.defaultUser.isOpen && !settings.protectedMode && isReached(...forClients, ...forAdmin),
    certificateExpiresAtMs: certificates?.expiresAtMs ?? null,
    ...(certificates && { certificateFaults: certificates.faults }),
  };
}
