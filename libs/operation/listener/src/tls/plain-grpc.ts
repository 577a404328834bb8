import type { TlsConfiguration } from '@kiwi/cluster-config';

/** Whether the node serves gRPC and links between shards without TLS, as some members need. */
export function servesPlainGrpc(tls: TlsConfiguration): boolean {
  const { clients, clientCertificates, members, port } = tls;
  if (clientCertificates !== 'required') return !members || clients !== 'required';
  // Only a plain port beside `tls.port` is open without a certificate.
  return !members && port !== 0 && clients !== 'required';
}
