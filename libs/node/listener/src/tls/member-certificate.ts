import { ownMember } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { ConfigError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { NodeWorld } from '../network/network.ts';
import { Certificates } from './certificates.ts';

/**
 * Opens the certificate of a node, or returns null if it has none. A certificate that was made for
 * clients alone would cut a member off, so that member does not start unless it was told to use it.
 * @throws ConfigError `KIWI_TLS_INVALID`
 */
export async function openCertificates(
  configuration: Configuration,
  logger: Logger,
  world: Pick<NodeWorld, 'clock' | 'disk'>,
): Promise<Certificates | null> {
  const { tls, cluster, settings } = configuration;
  if (tls.certificate === '') return null;
  const host = cluster.enabled ? ownMember(configuration).host : null;
  const certificates = await Certificates.open(tls, logger, world, host);
  const { refused } = certificates.faults;
  const cause = settings.find(({ path }) => path === 'tls.members')?.origin.cause;
  const isUnfit = refused === 'unknown_authority' || refused === 'wrong_name';
  if (cause !== 'tls.certificate' || !isUnfit) return certificates;
  certificates.stop();
  const remedy =
    refused === 'wrong_name'
      ? `Use a certificate that names ${host}`
      : 'Set tls.ca to the file of its authority, or to the certificate itself if it is self-signed';
  throw new ConfigError(
    'KIWI_TLS_INVALID',
    `The other members would refuse the certificate ${tls.certificate} (${refused}). ${remedy}. ` +
      'With tls.members = false on all members, they talk in plain text instead.',
  );
}
