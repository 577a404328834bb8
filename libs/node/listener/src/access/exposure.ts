import { isLoopback } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { mainBindings } from '@kiwi/data-directory';
import type { Served } from '@kiwi/data-directory';
import type { AccessSample } from '@kiwi/observability';
import type { Certificates } from '../tls/certificates.ts';
import type { ClusterSecrets } from './cluster-secrets.ts';

/** Says who can use this node without proving anything, for metrics. */
export function exposureOf(
  { server, tls, cluster }: Pick<Configuration, 'server' | 'tls' | 'cluster'>,
  { access, settings }: Served,
  secrets: Pick<ClusterSecrets, 'current'>,
  certificates: Pick<Certificates, 'expiresAtMs' | 'faults'> | null,
): AccessSample {
  const { accepted, isRequired } = secrets.current;
  // Then nobody connects without a certificate.
  const isCertified = tls.clients === 'required' && tls.clientCertificates === 'required';
  const isReached = (...bindings: readonly string[]): boolean =>
    !isCertified && !bindings.every(isLoopback);
  const { adminPort, adminBinding, raftPort, raftBinding } = server;
  const main = mainBindings(server);
  // Without a port of its own, a protocol shares the main one.
  const bindingsOf = (port: number, own: string): readonly string[] =>
    port === 0 || own === '' ? main : [own];
  const forClients = server.tcp ? main : [];
  return {
    isOpenToClients:
      access.defaultUser.isOpen &&
      !settings.protectedMode &&
      isReached(...forClients, ...(adminPort === 0 ? [] : bindingsOf(adminPort, adminBinding))),
    isOpenToMembers:
      cluster.enabled &&
      (accepted.length === 0 || !isRequired) &&
      isReached(...bindingsOf(raftPort, raftBinding)),
    certificateExpiresAtMs: certificates?.expiresAtMs ?? null,
    ...(certificates && { certificateFaults: certificates.faults }),
  };
}
