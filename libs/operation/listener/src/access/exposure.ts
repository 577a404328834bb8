import type { Configuration } from '@kiwi/cluster-config';
import { isLoopback, mainBindings } from '@kiwi/data-directory';
import type { Served } from '@kiwi/data-directory';
import type { AccessSample } from '@kiwi/observability';
import type { Certificates } from '../tls/certificates.ts';
import type { ClusterSecrets } from './cluster-secrets.ts';

/** Says who can use this node without proving anything, for metrics. */
export class Exposure {
  readonly #configuration: Pick<Configuration, 'server' | 'tls' | 'cluster'>;
  readonly #served: Served;
  readonly #secrets: Pick<ClusterSecrets, 'current'>;
  readonly #certificates: Pick<Certificates, 'expiresAtMs'> | null;

  constructor(
    configuration: Pick<Configuration, 'server' | 'tls' | 'cluster'>,
    served: Served,
    secrets: Pick<ClusterSecrets, 'current'>,
    certificates: Pick<Certificates, 'expiresAtMs'> | null,
  ) {
    this.#configuration = configuration;
    this.#served = served;
    this.#secrets = secrets;
    this.#certificates = certificates;
  }

  sample(): AccessSample {
    const { server, tls, cluster } = this.#configuration;
    const { access, settings } = this.#served;
    const { accepted, isRequired } = this.#secrets.current;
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
      certificateExpiresAtMs: this.#certificates?.expiresAtMs ?? null,
    };
  }
}
