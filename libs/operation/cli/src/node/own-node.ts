import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatAddress } from '@kiwi/cluster-config';
import type { Configuration, MemberAddress, TlsConfiguration } from '@kiwi/cluster-config';
import type { ServerAddress, TlsFiles } from '@kiwi/redis-client';
import { CliError } from '../cli-error.ts';
import { targetAt, targetOf } from './target.ts';
import type { Target } from './target.ts';

/** Says how this machine reaches its own node with this configuration, at one of its ports. */
export async function ownNode(
  configuration: Configuration,
  port: number,
  binding: string,
): Promise<ServerAddress> {
  const { server, tls } = configuration;
  if (port === 0 && !server.tcp) {
    throw new CliError('The node listens only on a Unix socket. Give it a server.admin_port.');
  }
  if (port === 0) {
    throw new CliError('The configuration lets the node choose its port. Name it by --address.');
  }
  // The node may have got its certificate by a flag. Its password must still be encrypted.
  const files = [tls.certificate, tls.key, tls.ca, tls.caDir];
  const isRequired = [tls.clients, tls.clientCertificates].includes('required') || tls.members;
  const hasTls = isRequired || tls.port !== 0 || files.some((file) => file !== '');
  const isEncrypted = hasTls && tls.clients !== 'off';
  return {
    host: hostOf(configuration, binding, isEncrypted),
    port,
    isEncrypted,
    user: null,
    password: server.requirepass === '' ? null : server.requirepass,
    ...(isEncrypted && { tls: await clientFiles(tls) }),
  };
}

const everyInterface: ReadonlySet<string> = new Set(['0.0.0.0', '::', '*']);

/** Whether the file is one that all members share, so that it is read as that of any of them. */
export function isIdAssumed({ settings }: Configuration): boolean {
  return settings.some(
    ({ path, origin }) => path === 'cluster.node_id' && origin.kind === 'member',
  );
}

function hostOf(configuration: Configuration, binding: string, isEncrypted: boolean): string {
  const { cluster, server } = configuration;
  const own = cluster.joinsAs ?? cluster.members.find(({ id }) => id === cluster.nodeId);
  const local = everyInterface.has(binding) ? '127.0.0.1' : binding;
  // Without an id, the node may be on another machine, unless HTTP listens only at one address.
  const isElsewhere =
    isIdAssumed(configuration) && cluster.joinsAs === null && local !== server.adminBinding;
  // A certificate is valid for the host that the other members use.
  return isEncrypted || isElsewhere ? (own?.host ?? local) : local;
}

/** What a client needs to connect to a node with these settings. */
async function clientFiles(tls: TlsConfiguration): Promise<TlsFiles> {
  const read = (file: string): Promise<Buffer> =>
    readFile(file).catch((error: Error) => {
      throw new CliError(`A file for TLS cannot be read: ${error.message}`);
    });
  const names = tls.caDir === '' ? [] : await readdir(tls.caDir).catch(() => []);
  const inDirectory = names.map((name) => readFile(join(tls.caDir, name)).catch(() => []));
  const ca = (await Promise.all([tls.ca === '' ? [] : read(tls.ca), ...inDirectory])).flat();
  const [certificate, key, passphrase] =
    tls.outgoingCertificate === ''
      ? [tls.certificate, tls.key, tls.keyPassword]
      : [tls.outgoingCertificate, tls.outgoingKey, tls.outgoingKeyPassword];
  if (tls.clientCertificates === 'required' && (certificate === '' || key === '')) {
    throw new CliError(
      'The node requires a client certificate. Set tls.certificate and tls.key in the file, or ' +
        'in KIWI_TLS_CERTIFICATE and KIWI_TLS_KEY.',
    );
  }
  return {
    ...(ca.length > 0 && { ca }),
    ...(tls.clientCertificates === 'required' && {
      cert: await read(certificate),
      key: await read(key),
      passphrase,
    }),
  };
}

/** The node that a configuration describes, and then the other members that it names. */
export async function configuredTargets(
  configuration: Configuration,
): Promise<readonly [Target, ...Target[]]> {
  const { server, cluster } = configuration;
  const binding = (server.adminPort === 0 ? '' : server.adminBinding) || server.binding;
  const own = await ownNode(configuration, server.adminPort || server.port, binding);
  const first = targetOf(own);

  // Without a port of its own, HTTP shares the port that members use.
  const isShared = server.adminPort === 0 && server.raftPort === 0 && cluster.announcePort === 0;
  const addressOf = (member: MemberAddress): string =>
    isShared ? member.address : formatAddress(member.host, own.port);
  const others = cluster.members.filter(({ id }) => id !== cluster.nodeId).map(addressOf);
  return [first, ...others.map((address) => targetAt(first, address))];
}
